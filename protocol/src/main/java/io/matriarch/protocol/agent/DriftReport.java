package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.internal.catalog.CatalogFindings;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Optional;

/**
 * What somebody has changed by hand inside a running leader: slots, roles, databases, privileges.
 *
 * @param differences one sentence for each thing that is not as declared any more, with what would be done about it; never a password
 * @param problem why not all of it could be looked at
 * @param drops those of the objects that it was asked for that exist, with their OIDs; absent if it was asked for none, or could not look
 */
public record DriftReport(
        List<String> differences,
        Optional<String> problem,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<CatalogObject>> drops) {

    /** Nothing to tell. */
    public static final DriftReport NONE = new DriftReport(List.of(), Optional.empty());

    public DriftReport {
        differences = List.copyOf(differences);
        drops = drops.map(List::copyOf);
    }

    /** The answer to a question that names no object to drop. */
    public DriftReport(List<String> differences, Optional<String> problem) {
        this(differences, problem, Optional.empty());
    }

    /** Without the drops that the host's own settings declare: they are used up, even if an older journal does not know them. */
    public DriftReport withoutDropsOf(ClusterSettings onHost) {
        var used = CatalogObject.absentIn(onHost);
        return new DriftReport(
                differences,
                problem,
                drops.map(all -> all.stream()
                        .filter(object -> !used.contains(object.withoutOid()))
                        .toList()));
    }

    /** What the decision of an {@code apply} needs of this. */
    public CatalogFindings findings() {
        return new CatalogFindings(differences.isEmpty() && problem.isEmpty(), drops);
    }

    /** Nobody could look. */
    public static DriftReport unknown(String why) {
        return new DriftReport(List.of(), Optional.of(why));
    }
}
