package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.OperationStatus;
import io.matriarch.core.handover.HandoverProgress;
import io.matriarch.core.handover.HandoverProgress.Next;
import io.matriarch.core.handover.HandoverProgress.Outcome;
import io.matriarch.core.handover.HandoverRecovery;
import io.matriarch.core.leadership.ModelHost;
import io.matriarch.core.logical.ImportProgress;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.ReportIntake;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.core.testing.Scene;
import io.matriarch.core.upgrade.UpgradeOrders;
import io.matriarch.core.upgrade.WayBack;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The real decisions, with hosts that do at once what they are told. It can be copied, so that a test tries many futures of one moment. */
public final class ModelCluster {

    private static final Duration ROUND = Duration.ofSeconds(2);

    private final Map<InstanceId, ModelHost> hosts = new TreeMap<>();
    private final List<ClusterEvent> journal = new ArrayList<>();
    private ClusterState state = ClusterState.unknown(Scene.CLUSTER);
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private Observations observed = Observations.none(now);
    private Optional<InstanceId> holder = Optional.of(instance(1));
    private Optional<InstanceId> lastHolder = Optional.empty();
    private Instant renewedAt = now;
    private Epoch taken = Epoch.NONE;
    private Optional<StoredStandbys> standbys = Optional.empty();
    private long counter;
    private BiFunction<DecisionContext, AgentReport, AgentReport> reporting = (_, report) -> report;

    private Function<LinkOrder, LinkReport> linking = ModelLinks::succeeding;

    private ModelCluster() {}

    /** Three servers that run without Matriarch. */
    public static ModelCluster foreign() {
        var cluster = new ModelCluster();
        cluster.host(instance(1)).primary = true;
        List.of(2, 3).forEach(seq -> cluster.host(instance(seq)).upstream = Optional.of(instance(1)));
        return cluster;
    }

    public static ModelCluster managed(boolean quorum) {
        var cluster = foreign();
        cluster.record(Scene.historyOfAHealthyCluster());
        cluster.record(List.of(new ClusterReconfigured(declaration(quorum).settings(), cluster.now)));
        return cluster.runFor(Duration.ofSeconds(20));
    }

    public static ClusterSpec declaration(boolean quorum) {
        var usual = Scene.declaration();
        var settings = usual.settings()
                .withRtoAndRpo(
                        usual.settings().rto(), quorum ? 0 : usual.settings().rpoBytes())
                .withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(BackupSpec.LOCAL)));
        return new ClusterSpec(usual.name(), settings, usual.instances());
    }

    public ModelCluster copy() {
        var copy = new ModelCluster();
        hosts.forEach((id, host) -> copy.hosts.put(id, host.copy()));
        copy.journal.addAll(journal);
        copy.state = state;
        copy.now = now;
        copy.observed = observed;
        copy.holder = holder;
        copy.lastHolder = lastHolder;
        copy.renewedAt = renewedAt;
        copy.taken = taken;
        copy.standbys = standbys;
        copy.counter = counter;
        copy.reporting = reporting;
        copy.linking = linking;
        return copy;
    }

    public ClusterState state() {
        return state;
    }

    public DecisionContext context() {
        return DecisionContext.preview(state, observed, now);
    }

    /** From now on every report passes through {@code change}, after those that were given earlier. */
    public ModelCluster reporting(BiFunction<DecisionContext, AgentReport, AgentReport> change) {
        var earlier = reporting;
        reporting = (context, report) -> change.apply(context, earlier.apply(context, report));
        return this;
    }

    /** How agents answer the orders for their logical links from now on. */
    public ModelCluster linking(Function<LinkOrder, LinkReport> answer) {
        linking = answer;
        return this;
    }

    public List<ClusterEvent> journal() {
        return List.copyOf(journal);
    }

    public LiveInputs live() {
        return LiveInputs.of(state, observed, now, Optional.empty());
    }

    /** As the API computes them. */
    public List<OperationStatus> operations() {
        return RunningOperations.of(
                new ClusterView(
                        state, journal.size(), List.of(), new TreeMap<>(), new TreeMap<>(), Optional.of(live())),
                now);
    }

    public Decision send(ClusterCommand command) {
        return send(command, CommandRequest.Options.NONE);
    }

    public Decision send(ClusterCommand command, CommandRequest.Options options) {
        var planned = PlannedDecision.of(
                new DecisionContext(state, observed, now, this::nextId), new CommandRequest(command, options));
        assertThat(planned.failure()).as("the plan of %s", command.word()).isEmpty();
        var decision = planned.decision();
        if (decision instanceof Decision.Accepted accepted) {
            record(accepted.events());
        }
        return decision;
    }

    public ModelCluster commanded(ClusterCommand command) {
        assertThat(send(command)).isInstanceOf(Decision.Accepted.class);
        return this;
    }

    /** For good. */
    public ModelCluster lose(int seq) {
        host(instance(seq)).lost = true;
        return this;
    }

    public boolean acknowledgesCommits() {
        return hosts.values().stream().anyMatch(host -> host.runsAsPrimary() && !commitsWait(host));
    }

    public boolean hasDataAside() {
        return state.instances().keySet().stream().map(this::host).anyMatch(host -> !host.lost && host.hasDataAside);
    }

    public boolean hasDataDirectory() {
        return state.instances().keySet().stream()
                .map(this::host)
                .anyMatch(host -> !host.lost && host.data.isPresent());
    }

    /** Whether etcd shows that today's members have every commit. */
    public boolean hasSettledQuorum() {
        return standbys.map(StoredStandbys::record)
                .filter(record -> record.isSettled()
                        && !record.current().isEmpty()
                        && state.instances()
                                .keySet()
                                .containsAll(record.current().standbys()))
                .isPresent();
    }

    public boolean wasLeaderKeyEverTaken() {
        return !taken.equals(Epoch.NONE);
    }

    public ModelCluster runFor(Duration time) {
        runUntil(time, () -> false);
        return this;
    }

    public boolean runUntil(Duration limit, BooleanSupplier done) {
        for (var end = now.plus(limit); now.isBefore(end); ) {
            round(() -> {});
            if (done.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    /** Hosts act and report, then the orchestrator decides; {@code afterDecision} sees every state in between. */
    public void round(Runnable afterDecision) {
        now = now.plus(ROUND);
        var members = state.instances().keySet().stream()
                .filter(id -> state.lifecycle() != Lifecycle.REMOVED && Handover.supervises(state, id))
                .map(this::host)
                .toList();
        members.stream().filter(host -> !host.lost).forEach(this::act);
        observeEtcd();
        members.forEach(this::report);
        ImportProgress.orders(context()).forEach((id, orders) -> orders.forEach(order -> reportLink(id, order)));
        WayBack.of(context()).ifPresent(back -> back.order().ifPresent(order -> reportLink(back.fallback(), order)));
        assertThat(hosts.values().stream().filter(ModelHost::runsAsPrimary).count())
                .as("primaries")
                .isLessThan(2);
        var decisions = 0;
        for (var events = decide(); !events.isEmpty(); events = decide()) {
            assertThat(decisions++).as("decisions without news: %s", events).isLessThan(30);
            record(events);
            afterDecision.run();
        }
    }

    private List<ClusterEvent> decide() {
        var events = state.handover().map(this::handOver).orElse(List.of());
        return !events.isEmpty() || ClusterCondition.suspendsFailover(state)
                ? events
                : ClusterReactions.react(state, observed, now, this::nextId).events();
    }

    private List<ClusterEvent> handOver(Handover handover) {
        var recovery = new HandoverRecovery(new DecisionContext(state, observed, now, this::nextId), handover).events();
        if (!recovery.isEmpty()) {
            return recovery;
        }
        var progress = new HandoverProgress(state, observed, now);
        return progress.next() instanceof Next.Persist(var events) ? events : progress.finished(perform(handover));
    }

    private Outcome perform(Handover handover) {
        var lost = state.instances().keySet().stream()
                .filter(id -> host(id).lost
                        && (handover.kind().adopts() || !handover.moved().contains(id)))
                .toList();
        var step = handover.step();
        var fails = step == HandoverStep.UNDO
                ? lost.size() == hosts.size()
                : lost.stream().anyMatch(id -> step != HandoverStep.DROP_SLOTS || state.isLedBy(id));
        if (fails) {
            return new Outcome.Lost(lost, "no route to host");
        }
        return step == HandoverStep.VERIFY
                ? new Outcome.Found(instance(1), ModelHost.OLD, new Timeline(1))
                : new Outcome.Done();
    }

    private void act(ModelHost host) {
        Assignments.of(state, host.id)
                .filter(goal -> !goal.epoch().isBefore(host.accepted))
                .ifPresent(goal -> pursue(host, goal));
        AgentTasks.work(state, observed, state.instance(host.id).orElseThrow())
                .ifPresent(
                        work -> host.outcomes = List.of(new AgentReport.Outcome(work.operation(), Optional.empty())));
        if (UpgradeOrders.outstanding(state).get(host.id) instanceof UpgradeMessage.Order order
                && !(order.step().needsStoppedServer() && host.running)) {
            var result = host.perform(
                    order.step(),
                    !host(state.majorUpgrade().orElseThrow().plan().primary()).lost);
            record(UpgradeOrders.event(state, host.id, new UpgradeMessage.Answer(order.upgrade(), result), now).stream()
                    .toList());
        }
    }

    private void pursue(ModelHost host, Assignment goal) {
        host.accepted = goal.epoch();
        host.pledged = Optional.empty();
        holder = holder.filter(id -> goal instanceof Assignment.Lead || !id.equals(host.id));
        switch (goal) {
            case Assignment.Lead lead -> lead(host, lead);
            case Assignment.Follow follow when host.primary && !follow.leaderReady() -> host.running = false;
            case Assignment.Follow follow -> host.follow(host(follow.leader()), follow.leaderReady());
            case Assignment.Detach _, Assignment.Rest _ -> {
                host.running &= goal instanceof Assignment.Detach && !host.primary;
                host.upstream = Optional.empty();
                host.pledged = Optional.of(goal.epoch());
            }
        }
    }

    private void lead(ModelHost host, Assignment.Lead lead) {
        if (holder.filter(id -> !id.equals(host.id)).isPresent()
                && lead.quorum().flatMap(Assignment.Quorum::revokedAt).isEmpty()) {
            return;
        }
        host.data = lead.restored().isPresent() ? state.system() : host.data;
        assertThat(host.data).as("the data of the primary %s", host.id).isEqualTo(state.system());
        if (!host.primary || (lead.restored().isPresent() && !taken.equals(lead.epoch()))) {
            host.timeline = lead.timeline().orElse(new Timeline(2));
        }
        holder = Optional.of(host.id);
        taken = lead.epoch();
        host.primary = true;
        host.upstream = Optional.empty();
        host.start();
        var isBeingAdopted =
                state.handover().filter(handover -> handover.kind().adopts()).isPresent()
                        && Handover.keepsHandsOff(state, host.id);
        var next = lead.quorum()
                .map(quorum -> isBeingAdopted
                        ? StandbyRecord.succeeding(Optional.empty(), taken, quorum.standbys())
                        : StandbyRecord.settled(taken, quorum.standbys()));
        if (!next.equals(standbys.map(StoredStandbys::record))) {
            standbys = next.map(record -> new StoredStandbys(record, ++counter));
        }
    }

    private void observeEtcd() {
        lastHolder = holder.or(() -> lastHolder);
        renewedAt = holder.filter(id -> !host(id).lost).isPresent() ? now : renewedAt;
        holder = holder.filter(_ ->
                now.isBefore(renewedAt.plus(Timings.of(state.settings()).lease().ttl())));
        var key = holder.<LeaderKey>map(id -> new LeaderKey.Held(id.value(), taken, 1, standbys))
                .orElseGet(() -> new LeaderKey.Absent(
                        taken, 1, standbys, 0, Optional.empty(), lastHolder.map(InstanceId::value)));
        observed = key.equals(observed.key()) ? observed : observed.keySeen(key, now);
    }

    private void report(ModelHost host) {
        if (host.lost) {
            observed = observed.with(host.id, node -> node.detached(now, false, "no route to host"));
            return;
        }
        observed = observed.with(host.id, node -> node.isAttached() ? node : node.attached(now));
        var source = host.upstream
                .flatMap(state::instance)
                .map(member -> member.spec().address());
        var end = Optional.of(ModelHost.END);
        var links = streamingFrom(host).stream()
                .map(id -> new PostgresReport.StandbyLink(
                        StandbyName.of(id, standbys.map(_ -> taken)), "streaming", end, end, end))
                .toList();
        var server = host.server(
                source, host.upstream.filter(id -> host.streamsFrom(host(id))).isPresent(), links);
        var held = holder.filter(host.id::equals).map(_ -> taken);
        var report = new AgentReport(
                        ++counter,
                        host.id,
                        host.accepted,
                        host.running ? server.with(parameters()) : server,
                        held,
                        held.isPresent() ? Duration.ofSeconds(8) : Duration.ZERO,
                        Optional.empty(),
                        host.outcomes,
                        Optional.empty())
                .with()
                .pledged(host.pledged)
                .ailment(Optional.of(AgentReport.HealthCondition.COMMITS_WAIT)
                        .filter(_ -> host.runsAsPrimary() && commitsWait(host)))
                .troubles(Handover.keepsHandsOff(state, host.id) ? List.of(AgentReport.HANDS_OFF) : List.of())
                .probe(source.filter(_ -> host(host.upstream.orElseThrow()).lost)
                        .map(address -> new HostProbe(address, HostProbe.Result.NO_ANSWER)))
                .build();
        if (Handover.keepsHandsOff(state, host.id)) {
            report = report.withConditions(
                    Optional.of(List.of(Condition.of(Condition.Code.HANDS_OFF, AgentReport.HANDS_OFF))));
        }
        observed = ReportIntake.add(state, observed, host.id, reporting.apply(context(), report), now);
    }

    /** A fallback gets the last writes only from a primary that runs for it alone. */
    private void reportLink(InstanceId id, LinkOrder order) {
        var waits = order instanceof LinkOrder.OfFallback back
                && (host(back.primary()).lost
                        || (back.step() == LinkStep.FENCE && !host(back.primary()).servesFallback));
        if (!host(id).lost) {
            observed =
                    observed.linked(id, (waits ? ModelLinks.showing(ModelLinks.FOLLOWING) : linking).apply(order), now);
        }
    }

    private ParameterReport parameters() {
        var contents = new DatabaseObjectsReport("", List.of())
                .withPasswords(state.rotation().map(rotation -> rotation.step().mark()));
        return new ParameterReport(
                        Optional.of(state.settings().parameterDigest()), new TreeMap<>(), List.of(), new TreeMap<>())
                .withContents(Optional.of(contents));
    }

    private List<InstanceId> streamingFrom(ModelHost primary) {
        return hosts.values().stream()
                .filter(host -> host.streamsFrom(primary))
                .map(host -> host.id)
                .toList();
    }

    private boolean commitsWait(ModelHost primary) {
        var set = standbys.map(stored -> stored.record().current())
                .orElse(state.isQuorum() ? state.standbys() : StandbySet.NONE);
        return set.count(streamingFrom(primary)) < set.acknowledgements();
    }

    /** A host that is added has no data. */
    private ModelHost host(InstanceId id) {
        return hosts.computeIfAbsent(id, _ -> {
            var host = new ModelHost(id);
            host.running = id.seq() <= 3;
            host.data = host.data.filter(_ -> host.running);
            return host;
        });
    }

    private void record(List<ClusterEvent> events) {
        journal.addAll(events);
        events.forEach(event -> state = state.evolve(event));
    }

    private OperationId nextId() {
        return new OperationId("op-" + ++counter);
    }
}
