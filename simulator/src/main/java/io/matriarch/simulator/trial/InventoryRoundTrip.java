package io.matriarch.simulator.trial;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.simulator.history.Bounds;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes an inventory for a trial's cluster, with differing members, and checks how it is parsed. Trials bypass the
 * parser, so they would not notice a lost setting.
 */
final class InventoryRoundTrip {

    private static final String FILE = "trial.yml";

    /** A member's setting as written, and its expected meaning. */
    private record Difference(String written, InstanceTags meant) {}

    private static final List<Difference> DIFFERENCES = List.of(
            new Difference("pg_weight: 7", new InstanceTags(false, 7)),
            new Difference("patroni_tags: { nofailover: true }", tagged(true, false, false, Optional.empty())),
            new Difference("patroni_tags: { nosync: true }", tagged(false, false, true, Optional.empty())),
            new Difference("patroni_tags: { noloadbalance: true }", tagged(false, true, false, Optional.empty())),
            new Difference("patroni_tags: { failover_priority: 3 }", tagged(false, false, false, Optional.of(3))));

    private final Bounds bounds;
    private final List<InstanceSpec> meant;
    private final String text;

    InventoryRoundTrip(Bounds bounds, ClusterSpec spec) {
        this.bounds = bounds;
        meant = spec.instances().stream().map(InventoryRoundTrip::tagged).toList();
        text = """
                all:
                  children:
                    %1$s:
                      hosts:
                %2$s
                      vars: { pg_cluster: %1$s, pg_rto: %3$d, pg_rpo: %4$d }
                """.formatted(
                        spec.name(),
                        spec.instances().stream().map(InventoryRoundTrip::line).collect(Collectors.joining("\n")),
                        bounds.rto().toSeconds(),
                        bounds.rpoBytes());
    }

    private static InstanceTags tagged(
            boolean nofailover, boolean noloadbalance, boolean nosync, Optional<Integer> priority) {
        return new InstanceTags(
                false,
                InstanceTags.DEFAULT_WEIGHT,
                Optional.of(new PatroniTags(nofailover, noloadbalance, nosync, false, Optional.empty())
                        .withPriority(priority)));
    }

    private static Difference difference(InstanceId instance) {
        return DIFFERENCES.get(instance.seq() % DIFFERENCES.size());
    }

    private static InstanceSpec tagged(InstanceSpec plain) {
        return new InstanceSpec(plain.id(), plain.address(), plain.role())
                .withTags(Optional.of(difference(plain.id()).meant()));
    }

    private static String line(InstanceSpec instance) {
        return "        %s: { pg_seq: %d, pg_role: %s, %s }"
                .formatted(
                        instance.address(),
                        instance.id().seq(),
                        word(instance.role()),
                        difference(instance.id()).written());
    }

    private static String word(DeclaredRole role) {
        return role.name().toLowerCase(Locale.ROOT);
    }

    /** What is parsed differently from what was written, if anything. */
    Optional<String> complaint() {
        return switch (InventoryParser.parse(FILE, text, Map.of())) {
            case InventoryReading.Refused refused -> Optional.of("it is refused: " + refused.errors());
            case InventoryReading.Accepted accepted ->
                accepted.inventory().clusters().values().stream()
                        .findFirst()
                        .map(cluster -> complaint(cluster.spec()))
                        .orElse(Optional.of("it declares nothing"));
        };
    }

    private Optional<String> complaint(ClusterSpec read) {
        var understood = Bounds.of(read.settings());
        if (!understood.equals(bounds)) {
            return Optional.of("%s are read as %s".formatted(bounds, understood));
        }
        return read.instances().equals(meant)
                ? Optional.empty()
                : Optional.of("%s are read as %s".formatted(meant, read.instances()));
    }
}
