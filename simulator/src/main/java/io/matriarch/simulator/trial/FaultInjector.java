package io.matriarch.simulator.trial;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.etcd.decider.DeciderKeys;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.ExternalPrimary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Starts and ends planned faults in the simulated world. */
final class FaultInjector {

    /** A little more than the HTTP API waits for an answer itself. */
    private static final Duration ASKED_AGAIN = Duration.ofSeconds(11);

    /** A shorter delay is not traced, so no checker makes allowance for it. */
    private static final Duration SHORTEST_RECORDED_DELAY = Duration.ofMillis(250);

    private final World world;
    private final PlannedCommands commands;
    private final OverlappingFaults holds = new OverlappingFaults();
    private final Set<Ongoing> ongoing = new LinkedHashSet<>();
    private Optional<Node> lastLeader = Optional.empty();
    private final List<PlannedFault> awaiting = new ArrayList<>();
    private boolean healed;
    private int declarations;
    private int due;

    /** What the inventory says by now. */
    private ClusterSettings declared;

    FaultInjector(World world) {
        this.world = world;
        this.commands = new PlannedCommands(world);
        this.declared = world.spec.settings();
        world.history.listen((_, traceEvent) -> hear(traceEvent));
    }

    /** A fault that has begun and is not over. */
    private record Ongoing(PlannedFault fault, String on, Runnable end) {}

    /** Starts the fault at once or on its trigger, and schedules its end. */
    void begin(PlannedFault planned) {
        if (planned.upon().isPresent()) {
            awaiting.add(planned);
        } else {
            happen(planned);
        }
    }

    /** Lets a delay of {@link HeavyTails} begin now. A long one is in the history like a planned stall. */
    void delay(PlannedFault delay) {
        if (delay.lasts().compareTo(SHORTEST_RECORDED_DELAY) >= 0) {
            happen(delay);
        } else {
            world.time.after(delay.lasts(), start(delay.fault(), targets(delay.fault())));
        }
    }

    /**
     * Schedules the faults that wait for this event. They cannot start here, because the event is still being handled.
     */
    private void hear(TraceEvent traceEvent) {
        if (awaiting.isEmpty()) {
            return;
        }
        var moment = Moments.of(traceEvent);
        if (moment.isPresent()) {
            for (var planned : List.copyOf(awaiting)) {
                var cue = planned.upon().orElseThrow();
                if (cue.moment() == moment.get()) {
                    awaiting.remove(planned);
                    due++;
                    world.time.after(cue.after(), () -> happenUnlessHealed(planned));
                }
            }
        }
    }

    /** Whether a fault is about to begin, or is going to end by itself. */
    boolean isBusy() {
        return due > 0 || ongoing.stream().anyMatch(fault -> !fault.fault().isPermanent());
    }

    private void happenUnlessHealed(PlannedFault planned) {
        due--;
        if (!healed) {
            happen(planned);
        }
    }

    private void happen(PlannedFault planned) {
        happen(planned, targets(planned.fault()));
    }

    /** On those nodes, whatever its target. The result ends it early. */
    Runnable happen(PlannedFault planned, List<Node> targets) {
        var on = targets.stream().map(node -> node.instance().value()).collect(Collectors.joining(", "));
        world.history.note(new TraceEvent.FaultBegan(planned, on));
        var fault = new Ongoing(planned, on, start(planned.fault(), targets));
        ongoing.add(fault);
        world.time.after(planned.lasts(), () -> end(fault));
        return () -> end(fault);
    }

    /** Ends all active faults. */
    void heal() {
        healed = true;
        awaiting.clear();
        List.copyOf(ongoing).forEach(this::end);
    }

    private void end(Ongoing fault) {
        if (ongoing.remove(fault)) {
            fault.end().run();
            world.history.note(new TraceEvent.FaultEnded(fault.fault(), fault.on()));
        }
    }

    private Runnable start(Fault fault, List<Node> targets) {
        return switch (fault) {
            case Fault.OnNodes onNodes ->
                OverlappingFaults.all(
                        targets.stream().map(node -> onNode(onNodes, node)).toList());
            case Fault.ClockStepped(var seconds) -> {
                world.stepClocks(Math.round(seconds * 1e9));
                yield FaultInjector::nothing;
            }
            case Fault.NetworkLossy(var probability) -> disturb(probability, probability / 2, 1);
            case Fault.NetworkSlow(var factor) -> disturb(0, 0, factor);
            case Fault.EtcdFrozen() -> toggle("etcd frozen", world.etcd::freeze);
            case Fault.EtcdQuorumLost() -> toggle("etcd without quorum", world.etcd::loseQuorum);
            case Fault.EtcdLeaderChanged() -> once(world.etcd::changeLeader);
            case Fault.EtcdAmbiguous(var probability) ->
                holds.hold(
                        "etcd ambiguous", () -> world.etcd.beAmbiguous(probability), () -> world.etcd.beAmbiguous(0));
            case Fault.EtcdWatchesLost() -> once(world.etcd::loseWatches);
            case Fault.LeaderKeyDeleted() -> once(world.etcd::deleteLeaderKey);
            case Fault.LeaderKeyOverwritten() ->
                holds.hold(
                        "leader key overwritten",
                        () -> world.etcd.overwriteLeaderKey(standbys().getLast().instance()),
                        world.etcd::clearLeaderKey);
            case Fault.KeysDeleted() -> once(world.etcd::deleteKeys);
            case Fault.OrchestratorCrashed() ->
                holds.hold("orchestrator down", world.orchestrators::crash, world.orchestrators::back);
            case Fault.OrchestratorCrashedAfterPersist() ->
                holds.hold("orchestrator down", world.orchestrators::crashAfterNextPersist, world.orchestrators::back);
            case Fault.TwoOrchestrators() -> toggle("two orchestrators", world.orchestrators::splitBrain);
            case Fault.OrchestratorPaused() -> toggle("orchestrator paused", world::pauseOrchestrators);
            case Fault.Unattended unattended -> withoutOrchestrators(unattended);
            case Fault.SnapshotStale() -> once(world.orchestrators::staleSnapshot);
            case Fault.JournalDown() -> toggle("journal down", world.orchestrators::journalDown);
            case Fault.JournalSlow(var seconds) ->
                holds.hold(
                        "journal slow",
                        () -> world.orchestrators.journalSlow(Duration.ofNanos(Math.round(seconds * 1e9))),
                        () -> world.orchestrators.journalSlow(Duration.ZERO));
            case Fault.JournalAmbiguous(var probability) ->
                holds.hold(
                        "journal ambiguous",
                        () -> world.orchestrators.journalAmbiguous(probability),
                        () -> world.orchestrators.journalAmbiguous(0));
            case Fault.Switchover() -> command(new ClusterCommand.Switchover(Optional.empty()));
            case Fault.ForcedFailover() -> command(new ClusterCommand.Failover(Optional.empty(), true));
            case Fault.ParametersChanged() -> {
                declared = otherParameters();
                yield command(new ClusterCommand.Apply(spec(declared)));
            }
            case Fault.DurabilityChanged() ->
                holds.hold("durability changed", () -> declareDurability(true), () -> declareDurability(false));
            case Fault.Command(var name) ->
                once(() -> commands.give(
                        name, leader().instance(), standbys().getLast().instance()));
            case Fault.ClusterPromoted() -> once(this::promote);
            case Fault.OnUpstream onUpstream -> onUpstream(onUpstream, world.externalPrimary.orElseThrow());
            case Fault.Pause() ->
                holds.hold(
                        "paused", () -> command(new ClusterCommand.Pause()), () -> insist(new ClusterCommand.Resume()));
        };
    }

    private Runnable withoutOrchestrators(Fault.Unattended fault) {
        var orchestrators = world.orchestrators;
        return switch (fault) {
            case Fault.OrchestratorsDown() ->
                holds.hold("all orchestrators down", orchestrators::crashAll, orchestrators::restartAll);
            case Fault.OrchestratorsFrozen() -> toggle("orchestrator paused", world::pauseOrchestrators);
            case Fault.OrchestratorsCutFromHosts() ->
                cutOrchestratorsFrom(world.all().stream().map(Node::place).toList());
            case Fault.OrchestratorsCutFromEtcd() -> cutOrchestratorsFrom(world.etcdPlaces());
            case Fault.OrchestratorsWithoutJournal() -> toggle("journal down", orchestrators::journalDown);
            case Fault.OrchestratorsBack() ->
                once(() -> List.copyOf(ongoing).stream()
                        .filter(other -> other.fault().fault() instanceof Fault.Unattended)
                        .forEach(this::end));
            case Fault.OldAgent(var target) ->
                OverlappingFaults.all(nodesOf(target).stream()
                        .map(node -> toggle("old agent " + node.place(), node::runOldAgent))
                        .toList());
        };
    }

    private Runnable cutOrchestratorsFrom(List<NetworkHost> others) {
        return OverlappingFaults.all(world.orchestratorPlaces().stream()
                .map(place -> cutBoth(place, others))
                .toList());
    }

    private Runnable onUpstream(Fault.OnUpstream fault, ExternalPrimary outside) {
        return switch (fault) {
            case Fault.UpstreamCutOff() -> cutBoth(outside.place(), everyoneBut(outside.place()));
            case Fault.UpstreamCrashed() -> holds.hold("upstream down", outside::crash, outside::boot);
            case Fault.UpstreamReplaced(var behind) -> once(() -> outside.failOver(behind));
        };
    }

    /** Clients start without waiting for the promotion. */
    private void promote() {
        if (world.isStandby()) {
            world.becomeIndependent();
            declared = declared.withInterior(DatabaseSettings.NONE);
            insistOnWhatIsDeclared();
            world.clients.start();
        }
    }

    private Runnable onNode(Fault.OnNodes fault, Node node) {
        var postgres = node.postgres();
        return switch (fault) {
            case Fault.PostmasterKilled _ -> once(postgres::killPostmaster);
            case Fault.KilledUnderLoad(var _, var seconds) -> once(() -> postgres.killUnderLoad(seconds));
            case Fault.PostmasterHung _ -> toggle("hung " + node.place(), node::hangPostgres);
            case Fault.DiskFull _ ->
                toggle("disk full " + node.place(), full -> {
                    postgres.fillDisk(full);
                    node.fillDisk(full);
                });
            case Fault.DiskRunsFull _ -> toggle("disk runs full " + node.place(), postgres::lowOnSpace);
            case Fault.InodesRunOut _ -> toggle("inodes run out " + node.place(), postgres::useUpInodes);
            case Fault.FsyncStalled _ ->
                toggle("fsync " + node.place(), stalled -> {
                    postgres.stallFsync(stalled);
                    node.stallFsync(stalled);
                });
            case Fault.ConnectionsExhausted _ -> toggle("connections " + node.place(), postgres::exhaustConnections);
            case Fault.ReplicationBroken _ -> toggle("replication " + node.place(), postgres::breakReplication);
            case Fault.WalRemoved _ -> {
                var away = toggle("replication " + node.place(), postgres::breakReplication);
                yield OverlappingFaults.all(List.of(() -> removeWalAfter(node), away));
            }
            case Fault.WalSenderHung _ -> toggle("sender for " + node.place(), postgres::hangSender);
            case Fault.ReplicationSlow(var _, var seconds) ->
                toggle("slow replication " + node.place(), slow -> postgres.delayReceivedWal(slow ? seconds : 0));
            case Fault.ReplayPaused _ -> toggle("replay " + node.place(), postgres::pauseReplay);
            case Fault.PromotedByHand _ -> once(postgres::promoteByHand);
            case Fault.StepFails _ -> toggle("steps " + node.place(), postgres.files()::failSteps);
            case Fault.RewindFails _ -> toggle("rewind " + node.place(), postgres::failRewinds);
            case Fault.HostCrashed _ -> holds.hold("host " + node.place(), () -> node.crash(false), node::boot);
            case Fault.PowerLost _ -> holds.hold("host " + node.place(), () -> node.crash(true), node::boot);
            case Fault.DataLost _ -> holds.hold("host " + node.place(), node::loseData, node::boot);
            case Fault.VolumeSwapped _ ->
                holds.hold("host " + node.place(), node::restartWithOtherData, node::restartWithOwnData);
            case Fault.WalDamaged _ -> once(postgres::damageWal);
            case Fault.WalMissing _, Fault.WalEmptied _ -> {
                var boot = holds.hold("host " + node.place(), () -> node.crash(true), node::boot);
                postgres.loseWal(fault instanceof Fault.WalEmptied);
                yield boot;
            }
            case Fault.OlderCopy _ -> node.snapshot();
            case Fault.CopyBoots _ -> world.bootCopyOf(node);
            case Fault.AgentKilled _ -> once(node::killAgent);
            case Fault.AgentBroken _ -> toggle("no agents " + node.place(), node::breakAgents);
            case Fault.LoginsBroken(var _, var hang) ->
                toggle("no logins " + node.place(), broken -> node.breakLogins(broken, hang));
            case Fault.DeadmanKilled _ -> once(node::killWatchdog);
            case Fault.AgentFrozen _ -> toggle("agent " + node.place(), node::freezeAgent);
            case Fault.MachineStalled _ -> toggle("stalled " + node.place(), node::stall);
            case Fault.ClockRate(var _, var rate) ->
                holds.hold("clock " + node.place(), () -> node.clockRate(rate), () -> node.clockRate(1));
            case Fault.NodeCutOff _ -> cutBoth(node.place(), everyoneBut(node.place()));
            case Fault.NodeHalfCutOff(var _, var outgoing) -> cutOne(node.place(), everyoneBut(node.place()), outgoing);
            case Fault.CutFromPeers _ -> cutBoth(node.place(), world.peersOf(node));
            case Fault.CutFromEtcd _ -> cutBoth(node.place(), world.etcdPlaces());
            case Fault.CutFromOrchestrators _ -> cutBoth(node.place(), world.orchestratorPlaces());
            case Fault.CutFromClients _ -> cutBoth(node.place(), List.of(NetworkHost.CLIENTS));
            case Fault.Restart _ -> command(new ClusterCommand.Restart(node.instance()));
            case Fault.Reinit _ -> command(new ClusterCommand.Reinit(node.instance()));
        };
    }

    private void removeWalAfter(Node outrun) {
        var end = outrun.postgres().position();
        world.all().stream()
                .filter(node -> node != outrun)
                .forEach(node -> node.postgres().removeWalAfter(end));
        world.externalPrimary.ifPresent(server -> server.postgres().removeWalAfter(end));
    }

    private Runnable toggle(String what, Consumer<Boolean> condition) {
        return holds.hold(what, () -> condition.accept(true), () -> condition.accept(false));
    }

    private static Runnable once(Runnable what) {
        what.run();
        return FaultInjector::nothing;
    }

    private Runnable command(ClusterCommand command) {
        world.orchestrators.execute(command, _ -> {});
        return FaultInjector::nothing;
    }

    private ClusterSettings otherParameters() {
        declarations++;
        var parameters = new TreeMap<>(declared.parameters());
        parameters.put("shared_buffers", 128 + declarations + "MB");
        return declared.withParameters(parameters);
    }

    private ClusterSpec spec(ClusterSettings settings) {
        return new ClusterSpec(world.spec.name(), settings, world.spec.instances());
    }

    private void declareDurability(boolean other) {
        var bounds = other ? world.bounds.withOtherDurability() : world.bounds;
        world.history.note(new TraceEvent.BoundsDeclared(bounds));
        declared = declared.withRtoAndRpo(bounds.rto(), bounds.rpoBytes());
        insistOnWhatIsDeclared();
    }

    /** Repeats the declaration until it is accepted: another operation may be running, or no orchestrator. */
    private void insistOnWhatIsDeclared() {
        var accepted = new AtomicBoolean();
        world.orchestrators.execute(
                new ClusterCommand.Apply(spec(declared)),
                answer -> accepted.set(answer instanceof CommandAnswer.Accepted));
        world.time.after(ASKED_AGAIN, () -> {
            if (!accepted.get()) {
                insistOnWhatIsDeclared();
            }
        });
    }

    /** Repeats a command while it is unanswered or refused as not ready. */
    private void insist(ClusterCommand command) {
        var answered = new AtomicBoolean();
        world.orchestrators.execute(
                command,
                answer -> answered.set(!(answer instanceof CommandAnswer.Refused refused
                        && refused.refusal() instanceof Refusal.NotReady)));
        world.time.after(ASKED_AGAIN, () -> {
            if (!answered.get()) {
                insist(command);
            }
        });
    }

    /** The end of an instantaneous fault. */
    private static void nothing() {}

    private List<NetworkHost> everyoneBut(NetworkHost one) {
        return world.allPlaces().stream().filter(place -> !place.equals(one)).toList();
    }

    private Runnable cutBoth(NetworkHost one, List<NetworkHost> others) {
        return OverlappingFaults.all(List.of(cutOne(one, others, true), cutOne(one, others, false)));
    }

    private Runnable cutOne(NetworkHost one, List<NetworkHost> others, boolean outgoing) {
        var ends = new ArrayList<Runnable>();
        for (var other : others) {
            var from = outgoing ? one : other;
            var to = outgoing ? other : one;
            world.network.cut(from, to);
            ends.add(() -> world.network.restore(from, to));
        }
        return OverlappingFaults.all(ends);
    }

    private Runnable disturb(double loss, double duplication, double slowness) {
        return holds.hold(
                "network disturbed", () -> disturbAll(loss, duplication, slowness), () -> disturbAll(0, 0, 1));
    }

    private void disturbAll(double loss, double duplication, double slowness) {
        var places = world.allPlaces();
        for (var from : places) {
            for (var to : places) {
                if (!from.equals(to)) {
                    world.network.disturb(from, to, loss, duplication, slowness);
                }
            }
        }
    }

    private List<Node> targets(Fault fault) {
        return fault instanceof Fault.OnNodes onNodes ? nodesOf(onNodes.target()) : List.of();
    }

    private List<Node> nodesOf(Target target) {
        return switch (target) {
            case LEADER -> List.of(leader());
            case CANDIDATE -> List.of(toLead().orElseGet(() -> standbys().getFirst()));
            case STANDBY -> List.of(standbys().getLast());
            case STANDBYS -> standbys();
            case ALL -> List.copyOf(world.all());
            case DECIDER ->
                world.etcd
                        .decider()
                        .filter(holder -> !DeciderKeys.isOrchestrator(holder))
                        .map(holder -> List.of(world.node(InstanceId.parse(holder))))
                        .orElseGet(() -> nodesOf(Target.CANDIDATE));
            case LEADER_ZONE -> zoneOf(leader());
            case OTHER_ZONE -> {
                var others = new ArrayList<>(standbys());
                others.removeAll(zoneOf(leader()));
                yield zoneOf(others.getFirst());
            }
        };
    }

    private List<Node> zoneOf(Node member) {
        var zone = world.spec.instance(member.instance()).flatMap(InstanceSpec::zone);
        return zone.isEmpty()
                ? List.of(member)
                : world.spec.instances().stream()
                        .filter(instance -> instance.zone().equals(zone))
                        .map(instance -> world.node(instance.id()))
                        .toList();
    }

    private Node leader() {
        var now = world.all().stream()
                .filter(node -> node.postgres().isWritable())
                .findFirst()
                .or(() -> world.isStandby() ? world.holder() : Optional.empty());
        lastLeader = now.or(() -> lastLeader);
        return lastLeader.orElseGet(() -> world.all().iterator().next());
    }

    /** The candidate of the change in progress, by the journal. */
    private Optional<Node> toLead() {
        Optional<InstanceId> chosen = Optional.empty();
        for (var persisted : world.orchestrators.journal()) {
            var event = persisted.event();
            if (event instanceof FailoverStarted started) {
                chosen = Optional.of(started.to());
            } else if (event instanceof SwitchoverStarted started) {
                chosen = Optional.of(started.to());
            } else if (event instanceof FailoverCompleted
                    || event instanceof FailoverAbandoned
                    || event instanceof SwitchoverCompleted
                    || event instanceof SwitchoverAbandoned) {
                chosen = Optional.empty();
            }
        }
        return chosen.map(world::node);
    }

    /** Those that stream first, among them those with the most WAL first. */
    private List<Node> standbys() {
        var leader = leader();
        return world.all().stream()
                .filter(node -> node != leader)
                .sorted((a, b) -> {
                    var streaming = Boolean.compare(
                            b.postgres().upstream().isPresent(),
                            a.postgres().upstream().isPresent());
                    return streaming != 0
                            ? streaming
                            : b.postgres().position().compareTo(a.postgres().position());
                })
                .toList();
    }
}
