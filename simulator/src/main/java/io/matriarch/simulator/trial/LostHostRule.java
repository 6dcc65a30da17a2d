package io.matriarch.simulator.trial;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.sla.Outage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** O3: one lost host needs no operator, and costs at most {@link #limit}. Judged by the world, not by what the orchestrator believes. */
final class LostHostRule implements History.Listener {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private record Hit(long atNanos, Fault fault, String phase) {}

    private final World world;
    private final List<Hit> hits = new ArrayList<>();
    private final AloneSinceUpgrade alone = new AloneSinceUpgrade();
    private boolean fallbackHasRun;
    private boolean hasRestored;
    private boolean hasAbortedAnAdoption;
    private boolean isSetChanging;
    /** Whether a fault began in a pause, in which no agent starts the upgraded standbys. */
    private boolean wasHandsOff;

    private boolean lostNeededStandbyInRelease;
    private long releaseEndedNanos = Long.MAX_VALUE;
    private long helpedNanos = Long.MAX_VALUE;

    LostHostRule(World world) {
        this.world = world;
    }

    Duration limit() {
        return Collections.max(List.of(LIMIT, world.bounds.rto().multipliedBy(2)));
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.EventPersisted persisted) {
            alone.on(atNanos, persisted.event(), world.state());
        }
        if (traceEvent instanceof TraceEvent.FaultBegan(var planned, var victims)
                && !(planned.fault() instanceof Fault.Command || planned.fault() instanceof Fault.OrchestratorsBack)) {
            hits.add(new Hit(atNanos, planned.fault(), ExitOperator.phase(world)));
            var state = world.state();
            wasHandsOff |= state.handsOff().isPresent();
            lostNeededStandbyInRelease |= state.handover()
                            .filter(handover -> !handover.kind().adopts())
                            .isPresent()
                    && state.standbys().acknowledgements()
                            == state.standbys().standbys().size()
                    && state.standbys().standbys().stream()
                            .anyMatch(id -> id.value().equals(victims));
        } else if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, HandoverEnded _)
                && lostNeededStandbyInRelease) {
            releaseEndedNanos = Math.min(releaseEndedNanos, atNanos);
        } else if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, FailoverStarted started)) {
            hasRestored = started.restored().isPresent();
        } else if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, InstanceJoined _)) {
            hasRestored = false;
        } else if (traceEvent instanceof TraceEvent.CommandGiven(ClusterCommand.Resume _)) {
            hasAbortedAnAdoption |= world.state()
                    .handover()
                    .filter(handover -> handover.kind().adopts())
                    .isPresent();
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded recorded) {
            isSetChanging = !recorded.record().former().isEmpty();
            hasAbortedAnAdoption &= isSetChanging;
            if (!recorded.record().inForce().contains(StandbySet.NONE)) {
                alone.end();
            }
        } else if (traceEvent instanceof TraceEvent.BecameWritable became) {
            fallbackHasRun |= world.state()
                    .majorUpgrade()
                    .flatMap(upgrade -> upgrade.plan().fallback())
                    .equals(Optional.of(became.instance()));
        }
    }

    /** From now on an outage ends when an operator acts. */
    void helped() {
        helpedNanos = Math.min(helpedNanos, world.time.nowNanos());
    }

    /** Whether the cluster has to get its writes back by itself: at most one member is gone, and none went after another fault. */
    boolean applies() {
        var gone = world.all().stream()
                .filter(node -> !node.isUp()
                        || (world.state().lifecycle() == Lifecycle.MANAGED
                                && world.state().instance(node.instance()).isEmpty()))
                .count();
        return (gone == 0 || (gone == 1 && hits.size() <= 1)) && lostToTheirDisks() <= 1;
    }

    /** A member whose disk fails while it gives up its data directory stays stopped until it is removed. */
    private long lostToTheirDisks() {
        var failed = world.state().majorUpgrade().stream()
                .flatMap(upgrade -> upgrade.results().values().stream())
                .filter(result -> result.step() == UpgradeStep.SET_ASIDE
                        && result.failure().isPresent())
                .count();
        return Math.min(
                failed,
                hits.stream()
                        .filter(hit -> hit.fault() instanceof Fault.StepFails)
                        .count());
    }

    /** Why the design needs an operator all the same. */
    Optional<Exemption> exemption() {
        var state = world.state();
        var isPrimaryLost = state.leader()
                .filter(leader -> !world.node(leader.instance()).isUp())
                .isPresent();
        var holdsNoLease = state.handover()
                .filter(handover -> !handover.kind().adopts()
                        || world.etcd.recorded().isBefore(state.epoch())
                        || handover.step() == HandoverStep.START_PRIMARY_AGENT)
                .isPresent();
        // An adoption can be undone before the journal knows the primary.
        var undoWaits = state.handover()
                        .filter(handover -> handover.step() == HandoverStep.UNDO)
                        .isPresent()
                && world.all().stream()
                        .anyMatch(node -> !node.isUp()
                                && node.postgres()
                                        .files()
                                        .directory()
                                        .filter(data -> !data.standby())
                                        .isPresent());
        if ((isPrimaryLost && holdsNoLease) || undoWaits) {
            return Optional.of(Exemption.PRIMARY_WITHOUT_LEASE);
        }
        var copies = world.all().stream()
                .filter(node -> node.isUp()
                        && state.instance(node.instance()).isPresent()
                        && node.postgres()
                                .files()
                                .directory()
                                .map(DataDirectory.Present::system)
                                .equals(state.system()))
                .count();
        // A fallback that needs an acknowledgement has committed nothing while the others are stopped.
        if (isPrimaryLost
                && copies < (state.isQuorum() ? state.instances().size() - 1 : 1)
                && (state.isOfflineForUpgrade() ? state.standbys().isEmpty() : fallbackHasRun)) {
            return Optional.of(Exemption.ONLY_COPY_LOST);
        }
        if (isPrimaryLost
                && hasRestored
                && world.all().stream()
                        .filter(node -> node.isUp())
                        .flatMap(node -> node.postgres().files().directory().stream())
                        .allMatch(data -> data.timeline()
                                        .compareTo(state.leader().orElseThrow().timeline())
                                < 0)) {
            return Optional.of(Exemption.ONLY_COPY_LOST);
        }
        if (isPrimaryLost
                && state.isQuorum()
                && isSetChanging
                && (hasAbortedAnAdoption
                        || state.majorUpgrade()
                                .filter(upgrade -> upgrade.phase() == UpgradePhase.ANALYZING
                                        || (wasHandsOff && upgrade.phase().mayRollBack()))
                                .isPresent())) {
            return Optional.of(Exemption.NO_SYNCHRONOUS_SET);
        }
        if (isPrimaryLost && hits.stream().anyMatch(hit -> alone.exemptsLossAt(hit.atNanos()))) {
            return Optional.of(Exemption.NO_SYNCHRONOUS_SET);
        }
        var keepsFallback = state.majorUpgrade()
                .filter(upgrade -> upgrade.phase().mayRollBack()
                        && upgrade.plan().fallback().filter(upgrade::holds).isPresent())
                .isPresent();
        return Optional.of(Exemption.NO_SECOND_COPY)
                .filter(_ -> state.isQuorum() && isStrict() && keepsFallback && copies == 1)
                .or(() -> exemptionAt(world.time.nowNanos()));
    }

    private boolean isStrict() {
        return SyncPolicy.of(world.state().settings()).strict();
    }

    /** Why writes may still wait at that time, beyond {@link #limit}. */
    Optional<Exemption> exemptionAt(long nanos) {
        return Optional.of(Exemption.STANDBY_LOST_IN_RELEASE)
                .filter(_ -> lostNeededStandbyInRelease
                        && nanos - releaseEndedNanos <= world.bounds.rto().toNanos());
    }

    /** The phase in which one host was lost, if that was the only fault and no operator ended the outage. */
    Optional<String> phaseOf(Outage outage) {
        var end = outage.beganNanos() + outage.total().toNanos();
        return hits.stream()
                .filter(hit -> hits.size() == 1 && hit.atNanos() <= end && end < helpedNanos)
                .filter(hit -> hit.fault() instanceof Fault.HostCrashed
                        || hit.fault() instanceof Fault.PowerLost
                        || hit.fault() instanceof Fault.NodeCutOff)
                .map(Hit::phase)
                .findFirst();
    }
}
