package io.matriarch.protocol.state;

import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.JobEvents.ArchiveGapFound;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.upgrade.LegacyEventTexts;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The part of {@link Evolution} that concerns {@link IntegrityState}. */
final class IntegrityEvolution {

    private IntegrityEvolution() {}

    static ClusterState on(ClusterState state, JobStarted e) {
        var job = new IntegrityState.RunningJob(new SideJob(e.operation(), e.work(), e.at()), Optional.empty());
        return change(state, e.instances(), known -> known.with(job));
    }

    static ClusterState on(ClusterState state, BranchOpened e) {
        var open = Optional.of(new IntegrityState.OpenBranch(e.port(), e.expiresAt()));
        return change(
                state,
                List.of(e.instance()),
                known -> known.job(e.operation())
                        .map(running -> known.with(new IntegrityState.RunningJob(running.job(), open)))
                        .orElse(known));
    }

    static ClusterState on(ClusterState state, JobEnded e) {
        return change(state, List.of(e.instance()), known -> {
            var work = known.job(e.operation()).map(running -> running.job().work());
            var rest = known.without(e.operation());
            return !e.aborted() && work.orElse(null) instanceof SideJob.Drill drill
                    ? rest.drilled(
                            new IntegrityState.DrillRecord(drill.oldest(), drill.repository(), e.result(), e.at()))
                    : rest;
        });
    }

    static ClusterState on(ClusterState state, ArchiveGapFound e) {
        return change(
                state,
                List.of(e.instance()),
                known -> known.withGap(new IntegrityState.Finding(e.gap().key(), e.at())));
    }

    static ClusterState on(ClusterState state, PageDamageChanged e) {
        return change(
                state,
                List.of(e.instance()),
                known -> known.withPageDamage(e.damage().map(what -> new IntegrityState.Finding(what, e.at()))));
    }

    static ClusterState on(ClusterState state, SystemRestored e) {
        var next = state.toBuilder()
                .system(e.system())
                .former(state.system())
                .settings(state.settings().withMajorVersion(e.majorVersion()))
                .build();
        var outdated = change(next, next.instances().keySet(), known -> known.withOutdatedSystem(state.system()));
        return change(outdated, List.of(e.primary()), known -> known.withOutdatedSystem(Optional.empty()));
    }

    /** The candidate of a restore to another major version may have put those data in place already. */
    static ClusterState on(ClusterState state, FailoverAbandoned e) {
        var restored = state.change().orElse(null) instanceof LeadershipChange.Failover failover
                ? failover.restored().flatMap(RestoreSpec::source).map(RestoreSpec.Source::system)
                : Optional.<SystemIdentifier>empty();
        return restored.isEmpty() || restored.equals(state.system())
                ? state
                : change(state, List.of(e.candidate()), known -> known.withOutdatedSystem(restored));
    }

    static ClusterState on(ClusterState state, SwitchoverStarted e) {
        boolean isClosed = e.closedPrimary()
                .orElseGet(() -> LegacyEventTexts.closedPrimary(e.reason().orElse("")));
        return change(
                state,
                List.of(e.from()),
                known -> known.pageDamage().isPresent() || isClosed ? known.withSwitchoverAt(e.at()) : known);
    }

    static ClusterState on(ClusterState state, InstanceJoined e) {
        return change(state, List.of(e.instance()), known -> known.withOutdatedSystem(Optional.empty()));
    }

    private static ClusterState change(
            ClusterState state, Collection<InstanceId> instances, UnaryOperator<IntegrityState> change) {
        var next = state.toBuilder();
        instances.forEach(id -> next.with(id, instance -> instance.with(change.apply(instance.integrityOrNone()))));
        return next.build();
    }
}
