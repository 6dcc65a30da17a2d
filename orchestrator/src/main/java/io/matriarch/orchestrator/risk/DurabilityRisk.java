package io.matriarch.orchestrator.risk;

import io.matriarch.core.observation.NodeView;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a failover would lose although the standbys keep up.
 *
 * @param report the primary's, if it is known
 */
record DurabilityRisk(Optional<DurabilityReport> report) {

    private static final String CODE = "asynchronous-commit";

    /** A single instance has no failover, and a standby cluster commits nothing. */
    static DurabilityRisk of(ClusterState state, NodeView primary) {
        return new DurabilityRisk(
                state.instances().size() == 1 || state.isStandby()
                        ? Optional.of(DurabilityReport.NONE)
                        : primary.currentReport()
                                .flatMap(
                                        _ -> primary.storage().integrityOrNone().durability()));
    }

    /** Whether it is known that no setting in the catalog lets commits escape pg_rpo. */
    boolean isBounded() {
        return report.filter(known -> known.loweredTotal() == 0).isPresent();
    }

    List<Risk.Finding> findings() {
        var known = report.orElse(DurabilityReport.NONE);
        var findings = new ArrayList<Risk.Finding>();
        for (var setting : known.lowered()) {
            findings.add(Risk.Finding.warning(
                    CODE,
                    "%s has synchronous_commit = %s, so a failover can lose its commits despite pg_rpo; %s: %s"
                            .formatted(
                                    setting.subject(),
                                    setting.value(),
                                    setting.subscription().isPresent()
                                            ? "the publisher would not resend them. Run this in that database"
                                            : "remove it from the inventory if it is declared there, run this, and reconnect its sessions",
                                    setting.remedy())));
        }
        var unnamed = known.loweredTotal() - known.lowered().size();
        if (unnamed > 0) {
            findings.add(Risk.Finding.warning(
                    CODE, "pg_subscription and pg_db_role_setting have %d more of these settings".formatted(unnamed)));
        }
        return findings;
    }

    /** What the figures of the loss leave out. */
    List<String> notes() {
        if (report.isEmpty()) {
            return List.of(
                    "lowered settings of synchronous_commit and unlogged tables are not known: the primary's agent has not reported them");
        }
        var known = report.get();
        var notes = new ArrayList<String>();
        if (known.loweredTotal() > 0) {
            notes.add("commits with a lowered synchronous_commit can be lost");
        }
        if (known.unlogged().total() > 0) {
            notes.add(
                    "these unlogged tables would be empty: " + known.unlogged().words());
        }
        if (known.unsurveyed().total() > 0) {
            notes.add("the unlogged tables of these databases are not known: "
                    + known.unsurveyed().words());
        }
        return List.copyOf(notes);
    }
}
