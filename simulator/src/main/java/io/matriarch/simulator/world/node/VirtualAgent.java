package io.matriarch.simulator.world.node;

import io.matriarch.agent.Action;
import io.matriarch.agent.AgentDecider;
import io.matriarch.agent.AgentState;
import io.matriarch.agent.Input;
import io.matriarch.agent.LeaseCall;
import io.matriarch.agent.Pledge;
import io.matriarch.agent.ServerWork;
import io.matriarch.agent.Step;
import io.matriarch.agent.WorkResult;
import io.matriarch.agent.decider.OwnView;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.lease.LeaderLease.Publication;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.internal.host.Software;
import io.matriarch.protocol.internal.job.JobOrders;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.world.etcd.VirtualLease;
import io.matriarch.simulator.world.internal.HandoverFiles;
import io.matriarch.simulator.world.postgres.VirtualPostgres;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One life of an agent's process: the production's {@link AgentDecider} in a shell that carries out its actions as
 * {@code AgentLoop} and {@code AgentProcess} do. It can be frozen and killed; what its threads had begun in PostgreSQL or etcd goes
 * on there, and nobody hears how it ends.
 */
final class VirtualAgent implements VirtualDeadman.Attendant {

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Whoever waits looks up to a hundred times in a second. */
    private static final int RESTLESS = 400;

    private static final SortedMap<String, String> NO_KEYS = Collections.unmodifiableSortedMap(new TreeMap<>());

    /** Who is at the other end of a channel. */
    interface Peer {
        void said(FromAgent message);

        /** The agent will say nothing more. */
        void hungUp();
    }

    /** A connection to its control socket. */
    static final class Channel {
        private final long id;
        private final Peer peer;
        private Optional<String> orchestrator = Optional.empty();
        private boolean open = true;

        private Channel(long id, Peer peer) {
            this.id = id;
            this.peer = peer;
        }
    }

    /** What is to be shown in etcd next. */
    private record Due(Optional<LeaseHandle> leader) {}

    private final Host host;
    private final AgentConfig config;
    private final FromAgent.Welcome welcome;
    private final VirtualLease lease;
    private final VirtualFenceWatch fence;
    private final VirtualUpgradeWorker upgrades;
    private final VirtualSiteProbes otherSite;
    private final NodeClock.Timer wake;
    private final ArrayDeque<Input> inputs = new ArrayDeque<>();
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private final List<Channel> channels = new ArrayList<>();
    private Optional<AgentState> state = Optional.empty();
    private Optional<VirtualDecider> decider = Optional.empty();
    private Runnable onFailure = () -> {};
    private Optional<Proof> proof = Optional.empty();
    /** Until when its server may accept writes, as the deadman was told last. */
    private Optional<Long> deadline = Optional.empty();

    private ServerSettings settings;
    private Optional<Due> due = Optional.empty();
    private Optional<Appeal> appeal = Optional.empty();
    private JobOrders jobs = JobOrders.NONE;
    private @Nullable Software software;
    private boolean publishing;
    private boolean heard = true;
    private boolean stepping;
    private boolean frozen;
    private boolean ended;
    private long lastChannel;
    private int serving;
    private long deciderLives;

    /** How long the next look takes. */
    private long lookNanos;

    /** Whether it sleeps until it is to look, and for nothing else: then it is woken by what it sees, for what was before shows nowhere. */
    private boolean sleepsUntilLook;

    private long lookAtNanos;

    /** How often it has found something to do since then. */
    private int steps;

    private long countedFrom;

    /** Starts it; it listens after a while. */
    VirtualAgent(Host host, HandoverFiles handover, AgentConfig config, long processId) {
        this.host = host;
        this.config = config;
        welcome = new FromAgent.Welcome(ToAgent.PROTOCOL_VERSION, "simulated", host.instance(), processId);
        lease = host.etcd()
                .lease(host.place(), host.instance(), config.settings().namespace());
        fence = new VirtualFenceWatch(this, host);
        upgrades = new VirtualUpgradeWorker(host, this);
        otherSite = new VirtualSiteProbes(host, this, this::put);
        var takeover = new VirtualTakeover(host, handover, this, lease);
        wake = host.clock().timer(() -> execute(this::tick));
        lookNanos = host.postgres().drawLookNanos();
        settings = ServerSettings.of(config);
        host.history().note(new Happening.AgentStarted(host.instance()));
        var starting = host.calibration().agentStart().drawNanos(host.random());
        host.clock()
                .after(
                        starting,
                        () -> execute(() ->
                                takeover.ifPlanned(() -> host.pledges().read(pledge -> execute(() -> begin(pledge))))));
    }

    private void begin(Pledge pledge) {
        host.postgres().onExit(() -> put(new Input.PostmasterExited()));
        var found = host.deadman().attend(this);
        fence.begin();
        var now = host.clock().nanos();
        proof = Optional.of(new Proof(
                found,
                pledge.lease().isPresent(),
                pledge.assignment()
                        .filter(goal -> !(goal instanceof Assignment.Lead))
                        .isPresent(),
                now));
        state = Optional.of(
                AgentState.initial(config, pledge, found, host.random().nextLong(), now));
        tick();
    }

    /** From now on it takes part in failover without an orchestrator; or it does not, like an agent of an earlier release. */
    void mayDecide(boolean on) {
        decider.ifPresent(running -> running.etcd().forget());
        decider = Optional.empty();
        if (on) {
            var life = ++deciderLives;
            decider = Optional.of(new VirtualDecider(
                    host,
                    config,
                    welcome.processId() * 100 + life,
                    step -> execute(() -> {
                        if (decider.isPresent() && life == deciderLives) {
                            step.run();
                        }
                    }),
                    this::put));
        }
    }

    /** Runs {@code restart} when the process ends without having been told to. */
    void onFailure(Runnable restart) {
        onFailure = restart;
    }

    /** The configuration that it has kept for its next start. */
    AgentConfig keptConfig() {
        return state.map(AgentState::config).orElse(config);
    }

    /** Whether its control socket can be connected to. */
    boolean isListening() {
        return state.isPresent() && !ended;
    }

    /** Whether a signal has stopped its process. */
    boolean isFrozen() {
        return frozen;
    }

    boolean hasOrchestrator() {
        return channels.stream().anyMatch(channel -> channel.open);
    }

    /** It has found that its instance was removed. */
    void endAsRemoved() {
        onFailure(() -> {});
        kill("retired");
        host.postgres().killPostmaster();
    }

    boolean hasEnded() {
        return ended;
    }

    long processId() {
        return welcome.processId();
    }

    Optional<AgentState> state() {
        return state;
    }

    // Running, frozen, dead

    /** Runs it as one of the process's threads: at once, when the process goes on again, or never. */
    @Override
    public void execute(Runnable step) {
        if (ended) {
            return;
        }
        if (frozen || host.clock().isStalled()) {
            held.add(step);
        } else {
            step.run();
        }
    }

    void freeze(boolean on) {
        frozen = on;
        resume();
    }

    /** Goes on, unless something still holds it; stands still otherwise. */
    void resume() {
        lease.freeze(frozen || host.clock().isStalled());
        decider.ifPresent(
                running -> running.etcd().freeze(frozen || host.clock().isStalled()));
        // Inputs first, as they wait in the loop's queue while the other threads find their feet.
        drain();
        for (var left = held.size(); left > 0 && !held.isEmpty(); left--) {
            execute(held.poll());
        }
    }

    /** Ends the process; its peers see that at once. */
    void kill(String why) {
        if (!ended) {
            vanish(why);
            channels.forEach(channel -> channel.peer.hungUp());
            channels.clear();
            onFailure.run();
        }
    }

    /** The process ends, and its host cannot tell anybody. */
    void vanish(String why) {
        if (!ended) {
            ended = true;
            wake.unset();
            fence.end();
            lease.forget();
            mayDecide(false);
            host.postgres().agentEnded();
            host.deadman().hungUp();
            inputs.clear();
            held.clear();
            host.history().note(new Happening.AgentEnded(host.instance(), why));
        }
    }

    // Control channels

    /** Somebody connects to the control socket, which has to be listening. */
    Channel connect(Peer peer) {
        var channel = new Channel(++lastChannel, peer);
        channels.add(channel);
        return channel;
    }

    /** A message of the peer has reached the host. */
    void hear(Channel channel, ToAgent message) {
        execute(() -> {
            if (message instanceof ToAgent.Hello(var _, var orchestrator, var _)) {
                greet(channel, orchestrator);
            } else if (channel.orchestrator.isPresent() && channels.contains(channel)) {
                if (message instanceof ToAgent.Upgrade(var upgrade)) {
                    upgrades.receive(upgrade);
                } else if (message instanceof ToAgent.Jobs(var orders)) {
                    jobs = orders;
                    put(new Input.IntegritySeen(VirtualJobs.answer(jobs, software)));
                } else {
                    put(new Input.Received(channel.id, message));
                }
            }
        });
    }

    private void greet(Channel channel, String orchestrator) {
        say(channel, welcome);
        if (channel.orchestrator.isEmpty()) {
            var before = channels.stream()
                    .filter(other ->
                            other.orchestrator.filter(orchestrator::equals).isPresent())
                    .toList();
            channel.orchestrator = Optional.of(orchestrator);
            before.forEach(this::hangUp);
            put(new Input.ChannelOpened(channel.id));
        }
    }

    private void hangUp(Channel channel) {
        channel.peer.hungUp();
        hungUp(channel);
    }

    /** The peer has closed the channel. */
    void hungUp(Channel channel) {
        channel.open = false;
        execute(() -> {
            if (channels.remove(channel) && channel.orchestrator.isPresent()) {
                put(new Input.ChannelClosed(channel.id));
            }
        });
    }

    private static void say(Channel channel, FromAgent message) {
        if (channel.open) {
            channel.peer.said(message);
        }
    }

    /** Only a server that runs can be asked. */
    void survey(Software installed) {
        var found = host.postgres().isRunning() ? installed : null;
        if (!Objects.equals(found, software)) {
            software = found;
            put(new Input.IntegritySeen(VirtualJobs.answer(jobs, software)));
        }
    }

    // The loop

    void tick() {
        put(new Input.Tick());
    }

    private void put(Input input) {
        if (!ended) {
            inputs.add(input);
            drain();
        }
    }

    private void drain() {
        if (stepping || frozen || host.clock().isStalled() || state.isEmpty()) {
            return;
        }
        stepping = true;
        try {
            while (!ended && !inputs.isEmpty()) {
                step(inputs.poll());
            }
        } finally {
            stepping = false;
        }
    }

    private void step(Input input) {
        var now = host.clock().nanos();
        if (sleepsUntilLook && now - lookAtNanos >= 0) {
            step(new Input.Tick(), lookAtNanos);
            var quiet = state.filter(next -> now - next.quiet().untilNanos() < 0);
            if (ended || (input instanceof Input.Tick && quiet.isPresent())) {
                return;
            }
        }
        step(input, now);
    }

    /** @param now by the host's clock; of a look that began a moment ago, when it did */
    private void step(Input input, long now) {
        count(now);
        var before = state.orElseThrow();
        proof.orElseThrow().heard(input, before.config().lease(), now);
        Step step;
        try {
            step = AgentDecider.step(before, input, now);
        } catch (RuntimeException bug) {

            kill("broken: " + bug);
            return;
        }
        state = Optional.of(step.next());
        var actions = step.actions();
        for (var i = 0; i < actions.size(); i++) {
            perform(actions.get(i), step.next(), now);
        }
        if (input instanceof Input.Answered || input instanceof Input.Received) {
            // What etcd says may leave less than the deadman was told before, and so may an assignment.
            deadline.ifPresent(this::judge);
        }
        if (!ended) {
            sleep(step);
            upgrades.pursue();
            otherSite.pursue(step.next());
        }
    }

    private void count(long now) {
        if (now - countedFrom >= SECOND_NANOS) {
            countedFrom = now;
            steps = 0;
        } else if (++steps == RESTLESS) {
            host.history().note(new Happening.AgentRestless(host.instance(), steps));
        }
    }

    private void sleep(Step step) {
        var quiet = step.next().quiet();
        lookAtNanos = step.wakeAtNanos();
        var seenNanos = lookAtNanos + lookNanos;
        sleepsUntilLook = quiet.isForALook(lookAtNanos) && seenNanos - quiet.untilNanos() < 0;
        wake.set(sleepsUntilLook ? seenNanos : lookAtNanos);
    }

    private void perform(Action action, AgentState now, long sinceNanos) {
        switch (action) {
            case Action.Kill(var id) ->
                host.postgres()
                        .kill(
                                VirtualPostgres.AGENT,
                                outcome -> put(new Input.Ended(id, new WorkResult.Plain(outcome))));
            case Action.MoveDeadline move -> {
                deadline = move.untilNanos();
                deadline.ifPresent(this::judge);
                fence.moveDeadline(deadline);
                host.deadman().tell(move.vigil());
            }
            case Action.FreezeUntil(var until) -> host.deadman().freezeUntil(until);
            case Action.Serve(var id, var work) -> serve(id, work, now);
            case Action.Observe(var id) -> look(id, sinceNanos);
            case Action.Sing(var id, var count) -> {
                var sent = host.clock().nanos();
                count.ifPresent(by -> proof.orElseThrow().counts(id, by.epoch()));
                host.postgres().commit(count, outcome -> put(new Input.Sung(id, sent, outcome)));
            }
            case Action.Probe(var id, var address, var port, var patience) ->
                host.postgres()
                        .probe(
                                address,
                                patience,
                                result -> put(new Input.Probed(id, Optional.of(new HostProbe(address, result)))));
            case Action.ProbeMember(var id, var member, var patience) ->
                VirtualMemberProbe.start(
                        host, member.address(), patience, result -> put(new Input.MemberProbed(id, result)));
            case Action.LookAtArchive look ->
                put(new Input.ArchiveSeen(look.id(), new ArchiveReport(List.of(), Optional.empty(), Optional.empty())));
            case Action.Backup backup ->
                host.postgres().files().backUp(outcome -> put(new Input.BackedUp(backup.id(), outcome)));
            case Action.Restore restore ->
                host.postgres()
                        .files()
                        .restore(restore.operation(), outcome -> put(new Input.BackedUp(restore.id(), outcome)));
            case Action.CancelJob cancel ->
                host.postgres()
                        .files()
                        .cancel(cancel.operation(), cancel.running().isPresent());
            case Action.Call(var id, var call) -> call(id, call, now.config());
            case Action.Save(var id, var pledge) ->
                host.pledges().write(pledge, this, onDisk -> put(new Input.Saved(id, onDisk)));
            // It is kept with the state.
            case Action.KeepConfig _ -> {}
            case Action.Send(var channel, var message) -> send(channel, message);
            case Action.HangUp(var channel) ->
                channels.stream().filter(open -> open.id == channel).toList().forEach(this::hangUp);
            // In this world nobody changes anything by hand.
            case Action.FindDrift(var channel, var question, var _) ->
                send(channel, new FromAgent.DriftFound(question, DriftReport.NONE));
            case Action.Tell(var report) -> tell(report);
            case Action.Publish(var _, var leader) -> {
                due = Optional.of(new Due(leader));
                publish(now.config());
            }
            case Action.Exit() -> {
                onFailure(() -> {});
                kill("retired");
            }
        }
    }

    private void judge(long deadline) {
        var accepted = state.orElseThrow().pledge().accepted();
        var unproven =
                proof.orElseThrow().exceededBy(deadline, accepted, host.clock().nanos());
        if (unproven > 0) {
            host.history().note(new Happening.DeadlineUnproven(host.instance(), Duration.ofNanos(unproven)));
        }
    }

    private void look(long id, long sinceNanos) {
        var takes = lookNanos;
        lookNanos = host.postgres().drawLookNanos();
        var spent = host.clock().nanos() - sinceNanos;
        host.postgres().look(takes, spent, report -> put(new Input.Observed(id, report)));
    }

    @Override
    public void acknowledged(long deadlineNanos) {
        put(new Input.DeadlineAcknowledged(deadlineNanos));
    }

    private void serve(long id, ServerWork work, AgentState now) {
        if (work instanceof ServerWork.Reconfigure(var changed)) {
            settings = changed;
        }
        if (work.givesWrites() && !host.deadman().isGuarding()) {
            host.history().note(new Happening.WritesUnguarded(host.instance()));
        }
        host.history()
                .note(new Happening.WorkBegun(
                        host.instance(), work, now.pledge().accepted()));
        serving++;
        host.postgres().perform(work, settings, progress -> put(new Input.Progressed(id, progress)), result -> {
            host.history().note(new Happening.WorkEnded(host.instance(), work, result));
            serving--;
            put(new Input.Ended(id, result));
        });
    }

    private void call(long id, LeaseCall call, AgentConfig at) {
        var sent = host.clock().nanos();
        lease.call(call, at.lease(), answer -> put(new Input.Answered(id, sent, answer)));
    }

    private void send(long id, FromAgent message) {
        for (var i = 0; i < channels.size(); i++) {
            if (channels.get(i).id == id) {
                say(channels.get(i), message);
                return;
            }
        }
    }

    private void tell(AgentReport report) {
        if (!report.appeal().equals(appeal)) {
            appeal = report.appeal();
            appeal.ifPresent(said -> host.history().note(new Happening.AppealTold(host.instance(), said)));
        }
        decider.ifPresent(running -> running.reported(new OwnView(
                keptConfig(),
                state.orElseThrow().pledge().assignment(),
                report,
                state.orElseThrow().isReplaced())));
        broadcast(new FromAgent.Reported(report));
    }

    /** Whether no work on the server is under way. */
    boolean isIdle() {
        return serving == 0;
    }

    void broadcast(FromAgent message) {
        for (var i = 0; i < channels.size(); i++) {
            if (channels.get(i).orchestrator.isPresent()) {
                say(channels.get(i), message);
            }
        }
    }

    /** One at a time and always the newest. What it says in words is nothing to this world, so it is left out. */
    private void publish(AgentConfig at) {
        if (publishing || due.isEmpty()) {
            return;
        }
        var leader = due.get().leader();
        due = Optional.empty();
        publishing = true;
        lease.publish(
                new Publication(host.instance(), "", at.lease().ttl(), leader, NO_KEYS),
                taken -> execute(() -> {
                    publishing = false;
                    if (taken != heard) {
                        heard = taken;
                        put(new Input.Heard(taken));
                    }
                    publish(at);
                }));
    }
}
