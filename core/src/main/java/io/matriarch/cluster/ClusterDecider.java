package io.matriarch.cluster;

import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.backup.StanzaTakeover;
import io.matriarch.cluster.internal.catalog.CatalogDecisions;
import io.matriarch.cluster.internal.drain.Drain;
import io.matriarch.cluster.internal.etcd.EtcdMoveOperation;
import io.matriarch.cluster.internal.host.HostDecider;
import io.matriarch.cluster.internal.job.JobDecider;
import io.matriarch.cluster.internal.journal.AdoptionProgress;
import io.matriarch.cluster.internal.journal.EarlierData;
import io.matriarch.cluster.internal.journal.JournalGap;
import io.matriarch.cluster.internal.rollout.RestartPlanner;
import io.matriarch.cluster.internal.rollout.RolloutProgress;
import io.matriarch.cluster.internal.rotation.RotationProgress;
import io.matriarch.cluster.internal.site.SiteDecider;
import io.matriarch.cluster.internal.upgrade.MajorUpgradeDecider;
import io.matriarch.failover.CandidateRanking;
import io.matriarch.failover.FailoverDecision;
import io.matriarch.failover.FailoverPolicy;
import io.matriarch.failover.LeaderCondition;
import io.matriarch.failover.LossBound;
import io.matriarch.failover.Observations;
import io.matriarch.failover.RecordedInputs;
import io.matriarch.failover.Timings;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Rollout;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ClusterReconfigured;
import io.matriarch.protocol.event.ClusterRegistered;
import io.matriarch.protocol.event.ClusterRemovalStarted;
import io.matriarch.protocol.event.ClusterResumed;
import io.matriarch.protocol.event.CommandRefused;
import io.matriarch.protocol.event.InstanceAdded;
import io.matriarch.protocol.event.InstanceRedeclared;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.PromotionStarted;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.event.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverStarted;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.WalDamage;
import io.matriarch.protocol.internal.host.Standing;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.ParameterChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** What each command of an operator leads to. Pure: whatever it answers, nothing has happened yet. */
public final class ClusterDecider {

    /** How far behind the candidate of a switchover may be: what is shipped within the shutdown. */
    static final long SWITCHOVER_LAG_BYTES = 16L << 20;

    private final ClusterState state;
    private final Observations seen;
    private final Instant now;
    private final IdGenerator ids;

    private ClusterDecider(ClusterState state, Observations seen, Instant now, IdGenerator ids) {
        this.state = state;
        this.seen = seen;
        this.now = now;
        this.ids = ids;
    }

    /** The answer to {@code command}. */
    public static Decision decide(
            ClusterState state, ClusterCommand command, Observations seen, Instant now, IdGenerator ids) {
        return switch (new ClusterDecider(state, seen, now, ids).admit(command)) {
            case Decision.Accepted(var operation, var events) ->
                new Decision.Accepted(operation, FirstWrite.superseding(state, events, now));
            case Decision.Refused refused -> refused;
        };
    }

    private Decision admit(ClusterCommand command) {
        if (command instanceof ClusterCommand.WithoutTermination) {
            return decide(command);
        }
        if (isFree()) {
            if (command instanceof ClusterCommand.Adopt) {
                return HandoverCommands.start(state, command, now, ids);
            }
            return command instanceof ClusterCommand.Apply(var spec)
                    ? register(spec)
                    : refused(new Refusal.NoSuchCluster(state.name()));
        }
        var target = target(command);
        if (target.isPresent() && state.instance(target.get()).isEmpty()) {
            return refused(new Refusal.NoSuchInstance(state.name(), target.get()));
        }
        var context = new DecisionContext(state, seen, now, ids);
        return CommandAdmission.decide(
                context,
                command,
                command instanceof ClusterCommand.StartJob job
                        ? new JobDecider(context, job).targets()
                        : target.stream().toList(),
                () -> decide(command));
    }

    /** The instance that the command names, or on which it would run. */
    private Optional<InstanceId> target(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.RemoveInstance c -> Optional.of(c.instance());
            case ClusterCommand.Restart c -> Optional.of(c.instance());
            case ClusterCommand.Reinit c -> Optional.of(c.instance());
            case ClusterCommand.Switchover c -> c.candidate();
            case ClusterCommand.Failover c -> c.candidate();
            case ClusterCommand.StartJob c -> c.instance();
            case ClusterCommand.Host c -> Optional.of(c.instance());
            case ClusterCommand.Backup _ -> state.leader().map(Leadership::instance);
            case ClusterCommand.Restore c -> c.instance().or(this::whereBackupsAre);
            case ClusterCommand.Apply _,
                    ClusterCommand.AddInstance _,
                    ClusterCommand.RemoveCluster _,
                    ClusterCommand.Adopt _,
                    ClusterCommand.Release _,
                    ClusterCommand.Pause _,
                    ClusterCommand.Resume _,
                    ClusterCommand.Maintain _,
                    ClusterCommand.CancelSchedule _,
                    ClusterCommand.AbortRestart _,
                    ClusterCommand.Unsupported _,
                    ClusterCommand.UpgradeMajor _,
                    ClusterCommand.Rotate _,
                    ClusterCommand.WithoutTermination _,
                    ClusterCommand.Site _,
                    ClusterCommand.Abort _ -> Optional.empty();
        };
    }

    private Decision decide(ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.Apply c -> converge(c.spec());
            case ClusterCommand.AddInstance c -> add(c.instance());
            case ClusterCommand.RemoveInstance c ->
                new HostDecider(new DecisionContext(state, seen, now, ids), c.instance())
                        .underMaintenance()
                        .orElseGet(() -> removeInstance(c));
            case ClusterCommand.RemoveCluster c -> removeCluster(c);
            case ClusterCommand.Adopt _, ClusterCommand.Release _ -> HandoverCommands.start(state, command, now, ids);
            case ClusterCommand.Switchover c ->
                state.isStandby()
                        ? switchover(c)
                        : withInputs(switchover(c), new DecisionInputs.Request(true, c.candidate(), false));
            case ClusterCommand.Failover c
            when c.force()
                    && c.candidate()
                            .filter(id -> Standing.of(state, id).needsConsent())
                            .isPresent() ->
                new ClusterDecider(HostDecider.consenting(state, c.candidate().orElseThrow()), seen, now, ids)
                        .decide(c);
            case ClusterCommand.Failover c ->
                withInputs(failover(c), new DecisionInputs.Request(false, c.candidate(), c.force()));
            case ClusterCommand.Pause c -> Pausing.pause(state, c, now);
            case ClusterCommand.Resume c ->
                state.paused()
                        ? accepted(new ClusterResumed(now))
                        : refused(new Refusal.NothingToDo("cluster %s is not paused".formatted(state.name())));
            case ClusterCommand.Restart c -> startTask(c.instance(), TaskKind.RESTART);
            case ClusterCommand.Maintain c -> Scheduling.decide(state, c, seen, now, ids);
            case ClusterCommand.CancelSchedule c -> Scheduling.cancel(state, c.schedule(), now);
            case ClusterCommand.AbortRestart c -> RestartPlanner.abort(state, now);
            case ClusterCommand.Unsupported c -> accepted(new CommandRefused(c.name(), "unsupported", c.reason(), now));
            case ClusterCommand.Reinit c ->
                state.isLedBy(c.instance())
                                && !(state.isStandby()
                                        && seen.node(c.instance())
                                                .storage()
                                                .kept()
                                                .isPresent())
                        ? refused(new Refusal.LeadsTheCluster(c.instance()))
                        : startTask(c.instance(), TaskKind.REINIT);
            case ClusterCommand.UpgradeMajor c -> MajorUpgradeDecider.decide(state, c.request(), seen, now, ids);
            case ClusterCommand.Backup c -> StanzaTakeover.of(state, c, backup(c.type()), now);
            case ClusterCommand.Restore c -> restore(c);
            case ClusterCommand.StartJob c -> new JobDecider(new DecisionContext(state, seen, now, ids), c).decide();
            case ClusterCommand.Site c ->
                new SiteDecider(new DecisionContext(state, seen, now, ids)).decide(c.request());
            case ClusterCommand.WithoutTermination c -> Drain.withoutTermination(admit(c.command()), now);
            case ClusterCommand.Host c ->
                new HostDecider(new DecisionContext(state, seen, now, ids), c.instance()).decide(c.request());
            case ClusterCommand.Rotate c -> RotationProgress.start(state, seen, now, ids);
            case ClusterCommand.Abort c -> RunningOperations.abort(new DecisionContext(state, seen, now, ids), c);
        };
    }

    private Decision withInputs(Decision decision, DecisionInputs.Request request) {
        return decision instanceof Decision.Accepted(var operation, var events)
                ? new Decision.Accepted(operation, RecordedInputs.addTo(events, state, seen, Optional.of(request)))
                : decision;
    }

    private boolean isFree() {
        return switch (state.lifecycle()) {
            case UNKNOWN, REMOVED -> true;
            case MANAGED, LEAVING -> false;
        };
    }

    private Decision register(ClusterSpec spec) {
        var events = new ArrayList<ClusterEvent>();
        events.add(new ClusterRegistered(spec.name(), spec.settings().datedAt(now), now));
        spec.instances().forEach(instance -> events.add(new InstanceAdded(instance, now)));
        CatalogDecisions.onApply(state, spec.settings(), spec, now).ifPresent(events::add);
        return new Decision.Accepted(Optional.empty(), events);
    }

    private Decision converge(ClusterSpec spec) {
        var contradictions = new ArrayList<String>();
        var events = new ArrayList<ClusterEvent>();
        for (var declared : spec.instances()) {
            var known = state.instance(declared.id());
            if (known.isPresent()) {
                contradiction(known.get(), declared).ifPresent(contradictions::add);
                var next = known.get().spec().usedAs(declared);
                if (!next.equals(known.get().spec())) {
                    events.add(new InstanceRedeclared(next, now));
                }
            } else {
                addressInUse(declared).ifPresent(contradictions::add);
                events.add(new InstanceAdded(declared, now));
            }
        }
        var settings = SitePair.inForce(state, spec.settings())
                .asDated(state.settings(), now)
                .datedAt(now);
        if (!settings.equals(state.settings())) {
            events.add(new ClusterReconfigured(settings, now));
        }
        if (settings.inside().upstream().isPresent()
                && !state.isStandby()
                && (state.leader().isPresent() || state.change().isPresent())) {
            contradictions.add(
                    "%1$s has data of its own, so it cannot become a standby cluster of %2$s; take pg_upstream out of the inventory. To replace its data by a copy of %2$s, and lose every row that only %1$s has, run `matriarch remove %1$s --delete-data` first"
                            .formatted(
                                    state.name(), settings.inside().upstream().get()));
        }
        if (!contradictions.isEmpty()) {
            return refused(new Refusal.Contradiction(contradictions));
        }
        var unknownDrop = CatalogDecisions.objection(state, settings, spec);
        if (unknownDrop.isPresent()) {
            return refused(new Refusal.NotReady(state.name(), unknownDrop.get()));
        }
        CatalogDecisions.onApply(state, settings, spec, now).ifPresent(events::add);
        spec.etcdDestination()
                .ifPresent(to -> events.add(EtcdMoveOperation.start(new DecisionContext(state, seen, now, ids), to)));
        var rollout = rollout(after(events), events);
        var next = after(events);
        var promotion = Promotion.event(next, seen, now, ids).filter(_ -> !JournalGap.exists(state, seen));
        promotion.ifPresent(events::add);
        return new Decision.Accepted(promotion.map(PromotionStarted::operation).or(() -> rollout), events);
    }

    private ClusterState after(List<ClusterEvent> events) {
        return events.stream().reduce(state, ClusterState::evolve, (_, last) -> last);
    }

    /** Parameters are brought to the servers; also those of before, when something still waits for a restart. */
    private Optional<OperationId> rollout(ClusterState declared, List<ClusterEvent> events) {
        var changed = state.instances().keySet().stream()
                .flatMap(id -> ParameterChange.of(state.settingsOf(id), declared.settingsOf(id)).names().stream())
                .distinct()
                .sorted()
                .toList();
        var underWay = state.rollout().map(Rollout::operation);
        if (changed.isEmpty() && underWay.isPresent()) {
            return underWay;
        }
        if (state.leader().isEmpty() || (changed.isEmpty() && !isAnythingLeftToRollOut())) {
            return Optional.empty();
        }
        state.rollout()
                .ifPresent(before -> events.add(before.abandoned("superseded by a newer parameter change", now)));
        var operation = ids.next();
        events.add(new RolloutStarted(operation, changed, now));
        return Optional.of(operation);
    }

    private boolean isAnythingLeftToRollOut() {
        return state.instances().keySet().stream()
                .flatMap(id -> seen.node(id).postgres().flatMap(PostgresReport::parameters).stream())
                .anyMatch(parameters -> parameters.waits()
                        || !parameters.refused().isEmpty()
                        || RolloutProgress.awaitsLowerValue(state, seen, parameters));
    }

    private Optional<String> contradiction(InstanceState known, InstanceSpec declared) {
        if (!known.spec().address().equals(declared.address())) {
            return Optional.of("%s runs on %s but the inventory declares it on %s; remove it and add it again"
                    .formatted(declared.id(), known.spec().address(), declared.address()));
        }
        return state.isLedBy(declared.id()) && !declared.role().mayLead()
                ? Optional.of(
                        "%s is the leader and cannot be declared %s, a role that is never promoted; switch over first"
                                .formatted(declared.id(), declared.role()))
                : Optional.empty();
    }

    private Optional<String> addressInUse(InstanceSpec declared) {
        return state.instances().values().stream()
                .filter(other -> other.spec().address().equals(declared.address()))
                .findFirst()
                .map(other -> "node %s is in use by %s".formatted(declared.address(), other.id()));
    }

    private Decision add(InstanceSpec instance) {
        if (state.instance(instance.id()).isPresent()) {
            return refused(new Refusal.AlreadyDeclared(instance.id()));
        }
        return addressInUse(instance)
                .<Decision>map(why -> refused(new Refusal.Contradiction(List.of(why))))
                .orElseGet(() -> accepted(new InstanceAdded(instance, now)));
    }

    private Decision removeInstance(ClusterCommand.RemoveInstance command) {
        if (state.isLedBy(command.instance())) {
            return refused(new Refusal.LeadsTheCluster(command.instance()));
        }
        if (command.deleteData() && state.settings().isGuarded()) {
            return refused(new Refusal.Guarded(state.name()));
        }
        if (command.deleteData() && !seen.node(command.instance()).isAttached()) {

            return refused(new Refusal.NotReady(
                    state.name(),
                    "the agent of %s is unreachable, so its data cannot be deleted".formatted(command.instance())));
        }
        return startTask(command.instance(), command.deleteData() ? TaskKind.REMOVE_WITH_DATA : TaskKind.REMOVE);
    }

    private Decision removeCluster(ClusterCommand.RemoveCluster command) {
        if (command.deleteData() && state.settings().isGuarded()) {
            return refused(new Refusal.Guarded(state.name()));
        }
        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation), List.of(new ClusterRemovalStarted(operation, command.deleteData(), now)));
    }

    private Decision startTask(InstanceId id, TaskKind kind) {
        return startTask(kind, operation -> new InstanceTaskStarted(operation, id, kind, now));
    }

    private Decision startTask(TaskKind kind, Function<OperationId, InstanceTaskStarted> started) {
        if (state.leader().isEmpty() && !kind.removes()) {
            return refused(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        var operation = ids.next();
        return new Decision.Accepted(Optional.of(operation), List.of(started.apply(operation)));
    }

    private Decision backup(BackupType type) {
        if (state.isStandby()) {
            return refused(new Refusal.NotReady(
                    state.name(),
                    "it is a standby cluster of %s; take backups on the upstream"
                            .formatted(state.upstream().get())));
        }
        if (state.settings().around().backups().isEmpty()) {
            return refused(declaresNoBackups());
        }
        return state.leader()
                .map(leader -> startTask(leader.instance(), TaskKind.of(type)))
                .orElseGet(() -> refused(new Refusal.NotReady(state.name(), "it has no leader yet")));
    }

    private Refusal declaresNoBackups() {
        return new Refusal.NotReady(
                state.name(), "its inventory declares no backups (pgbackrest_enabled, pgbackrest_method)");
    }

    private Decision restore(ClusterCommand.Restore command) {
        if (state.isStandby()) {
            return refused(new Refusal.NotReady(
                    state.name(),
                    "it is a standby cluster of %s; restore the upstream instead"
                            .formatted(state.upstream().get())));
        }
        if (state.settings().around().backups().isEmpty()) {
            return refused(declaresNoBackups());
        }
        var where = command.instance().or(this::whereBackupsAre);
        if (where.isEmpty()) {
            return refused(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        var id = where.get();
        var role = state.instance(id).map(instance -> instance.spec().role());
        if (role.isPresent() && !role.get().mayLead()) {
            return refused(new Refusal.NoCandidate(
                    List.of("%s is declared %s, and the instance that runs a restore must be eligible for promotion"
                            .formatted(id, role.get()))));
        }
        var differences = Standing.of(state, id).differences();
        if (command.instance().isEmpty() && !differences.isEmpty()) {
            return refused(new Refusal.NoCandidate(List.of(id + " " + differences.getFirst())));
        }
        return startTask(
                TaskKind.RESTORE, operation -> InstanceTaskStarted.restore(operation, id, command.restoration(), now));
    }

    /** A repository on each node holds what was backed up while that one led. */
    private Optional<InstanceId> whereBackupsAre() {
        var leader = state.leader().map(Leadership::instance);
        return Stream.concat(leader.stream(), state.instances().keySet().stream())
                .filter(id -> state.instance(id)
                        .filter(instance -> instance.spec().role().mayLead())
                        .isPresent())
                .filter(id -> seen.node(id)
                        .word()
                        .flatMap(AgentReport::archive)
                        .filter(archive -> !archive.backups().isEmpty())
                        .isPresent())
                .findFirst()
                .or(() -> leader);
    }

    private Decision switchover(ClusterCommand.Switchover command) {
        var refusal = refusalOfChange(command.candidate());
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        var leader = state.leader().orElseThrow();
        if (!isWell(leader)) {
            return refused(new Refusal.NotReady(
                    state.name(),
                    "its leader %s is unhealthy; use `matriarch failover` instead".formatted(leader.instance())));
        }
        var ranking = rank(leader, SWITCHOVER_LAG_BYTES, true);
        var chosen = choose(ranking, command.candidate());
        var slots = chosen.or(command::candidate)
                .flatMap(candidate -> SlotReadiness.objection(state, seen, leader.instance(), candidate));
        if (slots.isPresent()) {
            return refused(slots.get());
        }
        if (chosen.isEmpty()) {
            return refused(noCandidate(ranking, command.candidate()));
        }
        var operation = ids.next();
        if (state.isStandby()) {
            return new Decision.Accepted(
                    Optional.of(operation),
                    List.of(new FailoverDecision(state, seen, now)
                            .standbyLeaderSwitchover(operation, chosen.get(), ranking)));
        }
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new SwitchoverStarted(
                        operation,
                        seen.nextAfter(state.epoch()),
                        leader.instance(),
                        chosen.get(),
                        ranking.choosing(chosen.get()),
                        now)));
    }

    private Optional<Refusal> refusalOfChange(Optional<InstanceId> candidate) {
        if (state.leader().isEmpty()) {
            return Optional.of(new Refusal.NotReady(state.name(), "it has no leader yet"));
        }
        if (seen.key() instanceof LeaderKey.Unknown(var why)) {
            return Optional.of(new Refusal.NotReady(
                    state.name(), "etcd is unreachable, so no instance can acquire the leader key: " + why));
        }
        return candidate.filter(state::isLedBy).map(Refusal.AlreadyLeads::new);
    }

    private boolean isWell(Leadership leader) {
        return seen.node(leader.instance()).isAttached()
                && LeaderCondition.of(state, leader, seen, timings(), now) instanceof LeaderCondition.Well;
    }

    private Decision failover(ClusterCommand.Failover command) {
        if (command.force() && EarlierData.concerns(state)) {
            return AdoptionProgress.force(new DecisionContext(state, seen, now, ids), command);
        }
        var readable = command.candidate()
                .filter(id -> command.force() && state.isLedBy(id) && !state.isStandby())
                .flatMap(id -> seen.node(id).storage().damage())
                .flatMap(WalDamage::readable);
        var refusal = refusalOfChange(command.candidate().filter(_ -> readable.isEmpty()));
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        var leader = state.leader().orElseThrow();
        if (readable.isPresent()) {
            var forced = new FailoverDecision(state, seen, now)
                    .forcedOnDamagedLeader(ids.next(), leader, readable.get(), evidenceOf(leader, command));
            return new Decision.Accepted(Optional.of(forced.operation()), List.of(forced));
        }
        if (state.isQuorum() && !(command.force() && mayOnlyBeForced(leader, command))) {
            return revocation(leader, command);
        }
        var unfenced = FailoverPolicy.signsOfLife(state, leader, seen, now);
        if (unfenced.isPresent()) {
            return refused(new Refusal.Unfenced(leader.instance(), unfenced.get()));
        }
        var unbounded = LossBound.objection(state, leader, seen).filter(_ -> !command.force());
        if (unbounded.isPresent()) {
            return refused(new Refusal.NoCandidate(List.of(unbounded.get())));
        }
        var ranking =
                rank(leader, command.force() ? Long.MAX_VALUE : state.settings().rpoBytes(), false);
        var chosen = choose(ranking, command.candidate());
        if (chosen.isEmpty()) {
            return refused(noCandidate(ranking, command.candidate()));
        }
        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new FailoverDecision(state, seen, now)
                        .manual(operation, chosen.get(), ranking, reasonOf(command), evidenceOf(leader, command))));
    }

    /** Whether, in quorum mode, what is wanted may lose something: whoever else can take over loses nothing, also by force. */
    private boolean mayOnlyBeForced(Leadership leader, ClusterCommand.Failover command) {
        return command.candidate().isPresent()
                || FailoverPolicy.revocable(state, leader, seen, now).isEmpty();
    }

    /** In quorum mode the most advanced of those that have pledged leads: who that is shows only then. */
    private Decision revocation(Leadership leader, ClusterCommand.Failover command) {
        var standbys = FailoverPolicy.revocable(state, leader, seen, now);
        if (command.candidate().isPresent() || standbys.isEmpty()) {
            return refused(new Refusal.NoCandidate(List.of(
                    command.candidate().isPresent()
                            ? "with pg_rpo 0 a failover always promotes the most advanced standby: leave out --candidate, and switch over afterwards, or add --force to accept a loss"
                            : FailoverPolicy.pledgeArithmetic(state, leader, seen, now))));
        }
        var operation = ids.next();
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new RevocationStarted(
                        operation,
                        seen.nextAfter(state.epoch()),
                        leader.instance(),
                        standbys.get().record(),
                        standbys.get().revision(),
                        reasonOf(command),
                        state.suspicion().map(s -> s.lastWellAt()).orElse(now),
                        state.suspicion().map(s -> s.since()).orElse(now),
                        evidenceOf(leader, command),
                        now)));
    }

    private static String reasonOf(ClusterCommand.Failover command) {
        return command.force() ? "an operator forced a failover" : "an operator requested a failover";
    }

    private List<Evidence> evidenceOf(Leadership leader, ClusterCommand.Failover command) {
        var condition = LeaderCondition.of(state, leader, seen, timings(), now);
        var evidence = new ArrayList<>(FailoverPolicy.evidenceOf(leader, condition, seen, now));
        evidence.add(new Evidence.OrderedByOperator(command.force(), now));
        return evidence;
    }

    private CandidateRanking rank(Leadership leader, long mayLackBytes, boolean planned) {
        var recently = now.minus(timings().silence());
        var end = FailoverPolicy.lastKnownEnd(state, seen);
        return CandidateRanking.of(
                state, leader, seen, new CandidateRanking.Bar(recently, end, mayLackBytes, false, planned));
    }

    private static Optional<InstanceId> choose(CandidateRanking ranking, Optional<InstanceId> wanted) {
        return wanted.isPresent()
                ? wanted.filter(ranking::isEligible)
                : ranking.best().map(verdict -> verdict.instance());
    }

    private static Refusal noCandidate(CandidateRanking ranking, Optional<InstanceId> wanted) {
        return new Refusal.NoCandidate(ranking.reasons(wanted));
    }

    private Timings timings() {
        return Timings.of(state.settings());
    }

    private static Decision accepted(ClusterEvent event) {
        return new Decision.Accepted(Optional.empty(), List.of(event));
    }

    private static Decision refused(Refusal refusal) {
        return new Decision.Refused(refusal);
    }
}
