package io.matriarch.protocol.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.spec.CatalogObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a primary has done to its catalog since it was promoted or its agent started. Statements are given without their values.
 *
 * @param progress of the last generation that it was given
 * @param repairs its last repairs of Matriarch's own roles and grants, the oldest first
 * @param differences the objects that were not as declared when it last compared them
 */
public record CatalogReport(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Progress> progress,
        List<Repair> repairs,
        List<String> differences) {

    public static final CatalogReport NONE = new CatalogReport(Optional.empty(), List.of(), List.of());

    public CatalogReport {
        repairs = List.copyOf(repairs);
        differences = List.copyOf(differences);
    }

    /**
     * The result of all attempts at one generation.
     *
     * @param rest what is left of the order
     * @param dropped the ordered drops whose objects no longer exist
     */
    public record Progress(CatalogOrder rest, List<String> changes, List<CatalogObject> dropped) {
        public Progress {
            changes = List.copyOf(changes);
            dropped = List.copyOf(dropped);
        }
    }

    /** @param at by the host's clock; identifies the repair */
    public record Repair(Instant at, List<String> statements) {
        public Repair {
            statements = List.copyOf(statements);
        }
    }

    /** The note of {@code list}; empty if nothing differs. */
    public Optional<String> note() {
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of("differs from the inventory: " + String.join(", ", differences));
    }
}
