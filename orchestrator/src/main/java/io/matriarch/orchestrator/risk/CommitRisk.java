package io.matriarch.orchestrator.risk;

import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Whether commits on the primary wait now. */
record CommitRisk(ClusterState state, LiveInputs live, Observations observed) {

    static Optional<Risk.Finding> of(ClusterState state, LiveInputs live) {
        var risk = new CommitRisk(state, live, RecordedObservations.restore(live.observed()));
        return state.leader()
                .flatMap(leader -> risk.observed()
                        .node(leader.instance())
                        .currentReport()
                        .filter(report -> report.postgres().isWritable())
                        .flatMap(report -> risk.missingStandbys(leader).or(() -> reported(report))))
                .map(why -> Risk.Finding.critical("commits-wait", why));
    }

    /** What the agent's heartbeat writes have found. */
    private static Optional<String> reported(AgentReport primary) {
        return primary.ailment()
                .filter(
                        List.of(
                                HealthCondition.COMMITS_WAIT,
                                HealthCondition.COMMITS_HELD,
                                HealthCondition.COMMITS_HANG)::contains)
                .map(ailment -> "on %s, %s".formatted(primary.instance(), ailment.words()));
    }

    /**
     * Heartbeat writes show this only after a while, and not at all until a standby has caught up once. During an
     * adoption the standbys stream under their former names.
     */
    private Optional<String> missingStandbys(Leadership leader) {
        var sets = observed.standbysOf(leader.epoch())
                .map(stored -> stored.record().inForce().stream()
                        .filter(set ->
                                !set.isEmpty() || set.equals(stored.record().current()))
                        .toList())
                .orElse(List.of(state.standbys()));
        if (!state.isQuorum() || state.handover().isPresent() || sets.stream().anyMatch(this::acknowledges)) {
            return Optional.empty();
        }
        return Optional.of("commits on %s wait for an acknowledgement by %s; see `matriarch operations %s`"
                .formatted(leader.instance(), sets.getLast(), state.name()));
    }

    private boolean acknowledges(StandbySet set) {
        return set.standbys().stream().filter(this::acknowledges).count() >= set.acknowledgements();
    }

    private boolean acknowledges(InstanceId standby) {
        var streams = live.replication().stream()
                .anyMatch(link -> StandbyName.isOf(standby, link.applicationName())
                        && link.state().equals("streaming"));
        var isStalled = observed.node(standby)
                .currentReport()
                .flatMap(AgentReport::ailment)
                .equals(Optional.of(HealthCondition.REPLAY_STANDS_STILL));
        return streams && !(isStalled && waitsForReplay());
    }

    private boolean waitsForReplay() {
        return state.settings().parameters().entrySet().stream()
                .anyMatch(parameter -> parameter.getKey().equalsIgnoreCase("synchronous_commit")
                        && parameter.getValue().equalsIgnoreCase("remote_apply"));
    }
}
