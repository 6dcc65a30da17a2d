package io.matriarch.persistence.evolution;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.protocol.value.Require;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The chain of upcasters from every released manifest to a current one.
 *
 * <p>To change an event, raise its version in the current manifests, keep the old golden file, and add an {@link
 * Upcaster} to {@link #SHIPPED}. A new {@code Optional} field needs no new version: readers treat missing fields as
 * absent and ignore unknown ones.
 */
public final class SchemaEvolution {

    /** All released upcasters. Only append to it. */
    public static final List<Upcaster> SHIPPED = List.of(
            Upcaster.from(new Manifest("cluster-state", 6), json -> json),
            Upcaster.from(new Manifest("cluster-state", 7), json -> json),
            Upcaster.from(new Manifest("cluster-state", 8), json -> json));

    private final Set<Manifest> current;
    private final Map<Manifest, Upcaster> steps = new LinkedHashMap<>();

    /**
     * @throws IllegalArgumentException if two upcasters start from one manifest, one starts from a current manifest, or
     *     a chain ends at none
     */
    public SchemaEvolution(Collection<Manifest> current, List<Upcaster> upcasters) {
        this.current = new LinkedHashSet<>(current);
        for (var upcaster : upcasters) {
            Require.that(steps.put(upcaster.from(), upcaster) == null, "two upcasters start from %s", upcaster.from());
            Require.that(
                    !this.current.contains(upcaster.from()),
                    "%s is current and must not have an upcaster",
                    upcaster.from());
        }
        steps.keySet().forEach(this::requireWay);
    }

    /** Upcasts {@code json} from {@code written}; empty if no chain starts there. */
    public Optional<Versioned> toCurrent(Manifest written, ObjectNode json) {
        var manifest = written;
        var tree = json;
        for (var step = steps.get(manifest); step != null; step = steps.get(manifest)) {
            tree = step.change().apply(tree.deepCopy());
            manifest = step.to();
        }
        return current.contains(manifest) ? Optional.of(new Versioned(manifest, tree)) : Optional.empty();
    }

    private void requireWay(Manifest start) {
        var manifest = start;
        // A chain without a cycle uses each upcaster at most once.
        for (var taken = 0; taken <= steps.size(); taken++) {
            var step = steps.get(manifest);
            if (step == null) {
                Require.that(
                        current.contains(manifest),
                        "the upcaster chain from %s ends at the unknown manifest %s",
                        start,
                        manifest);
                return;
            }
            manifest = step.to();
        }
        throw new IllegalArgumentException("the upcaster chain from %s is circular".formatted(start));
    }

    /** JSON with its manifest. */
    public record Versioned(Manifest manifest, ObjectNode json) {}
}
