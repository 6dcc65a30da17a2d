package io.matriarch.simulator.rounds;

import io.matriarch.orchestrator.wire.ClusterBody;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What the orchestrator says about a managed cluster at one moment. */
record Snapshot(ClusterBody cluster, List<Running> operations) {

    /** An entry of {@code matriarch operations}. */
    record Running(
            String id,
            String kind,
            String phase,
            Instant since,
            Optional<String> waitsFor,
            Optional<Instant> deadline,
            List<Exit> exits) {

        /** It waits for the operator by design. */
        boolean isUnconfirmedUpgrade() {
            return phase.equals("unconfirmed");
        }
    }

    record Exit(String command, String loses) {}

    boolean hasUnconfirmedUpgrade() {
        return operations.stream().anyMatch(Running::isUnconfirmedUpgrade);
    }

    /** Why the cluster is not at rest; empty if it is. */
    List<String> unsettled(String fallback) {
        var reasons = new ArrayList<String>();
        operations.stream()
                .filter(operation -> !operation.isUnconfirmedUpgrade())
                .forEach(operation -> reasons.add("%s is in phase %s%s"
                        .formatted(
                                operation.kind(),
                                operation.phase(),
                                operation
                                        .waitsFor()
                                        .map(" and waits for %s"::formatted)
                                        .orElse(""))));
        cluster.rows().stream()
                .filter(row -> !row.isHealthy()
                        && !(hasUnconfirmedUpgrade()
                                && row.instance().equals(fallback)
                                && row.state().equals("stopped")))
                .forEach(row -> reasons.add("%s is %s%s"
                        .formatted(
                                row.instance(),
                                row.state(),
                                row.note().map(" (%s)"::formatted).orElse(""))));
        if (cluster.leader().isEmpty() || cluster.suspectedSince().isPresent()) {
            reasons.add("no healthy primary"
                    + cluster.standstill().map(why -> ": " + why.sentence()).orElse(""));
        }
        if (cluster.paused()) {
            reasons.add("automatic failover is paused");
        }
        cluster.contents().pending().forEach(instance -> reasons.add(instance + " has roles or databases pending"));
        return reasons;
    }
}
