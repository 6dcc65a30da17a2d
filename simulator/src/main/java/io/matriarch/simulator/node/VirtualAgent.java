package io.matriarch.simulator.node;

import io.matriarch.agent.decider.OwnView;
import io.matriarch.agent.rules.AgentDecider;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.rules.Step;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.job.JobOrders;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.simulator.etcd.VirtualLease;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One agent process: the production {@link AgentDecider} in a loop like that of {@code AgentLoop}. It can be frozen and
 * killed. Work that it has started in PostgreSQL or etcd then continues, and its outcome is lost.
 */
final class VirtualAgent implements VirtualWatchdog.ConnectedAgent {

    private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

    /** Steps per second that count as a busy loop. A waiting agent polls at most a hundred times a second. */
    private static final int BUSY_LOOP_STEPS = 400;

    private final AgentEnvironment host;
    private final AgentConfig config;
    private final long processId;
    private final VirtualControlSocket socket;
    private final VirtualActions actions;
    private final VirtualLease lease;
    private final VirtualFenceWatch fence;
    private final VirtualUpgradeWorker upgrades;
    private final VirtualSiteProbes otherSite;
    private final NodeClock.Timer wake;
    private final ArrayDeque<Input> inputs = new ArrayDeque<>();
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private Optional<AgentState> state = Optional.empty();
    private Optional<VirtualDecider> decider = Optional.empty();
    private Runnable onFailure = () -> {};

    private JobOrders jobs = JobOrders.NONE;
    private @Nullable Software software;
    private boolean stepping;
    private boolean frozen;
    private boolean ended;
    private long deciderLives;

    /**
     * Whether the agent sleeps only until its next health check. It is then woken when the check ends, which saves a
     * timer and is not observable.
     */
    private boolean sleepsUntilHealthCheck;

    private long healthCheckAtNanos;

    /** Steps since {@link #countedFrom}. */
    private int steps;

    private long countedFrom;

    /** Starts the process. It listens after its startup delay. */
    VirtualAgent(AgentEnvironment host, HandoverFiles handover, AgentConfig config, long processId) {
        this.host = host;
        this.config = config;
        this.processId = processId;
        socket = new VirtualControlSocket(
                this, new FromAgent.Welcome(ToAgent.PROTOCOL_VERSION, "simulated", host.instance(), processId));
        lease = host.etcd()
                .lease(host.place(), host.instance(), config.settings().namespace());
        fence = new VirtualFenceWatch(this, host);
        upgrades = new VirtualUpgradeWorker(host, this);
        otherSite = new VirtualSiteProbes(host, this, this::put);
        var takeover = new VirtualTakeover(host, handover, this, lease);
        wake = host.clock().timer(() -> execute(this::tick));
        actions = new VirtualActions(host, this, lease, fence, config);
        host.history().note(new TraceEvent.AgentStarted(host.instance()));
        var starting = host.calibration().agentStart().drawNanos(host.random());
        host.clock()
                .after(
                        starting,
                        () -> execute(() -> takeover.ifPlanned(
                                () -> host.stateFile().read(persisted -> execute(() -> begin(persisted))))));
    }

    private void begin(PersistedState persisted) {
        host.postgres().onExit(() -> put(new Input.PostmasterExited()));
        var found = host.watchdog().connect(this);
        fence.begin();
        var now = host.clock().nanos();
        actions.begin(persisted, found, now);
        state = Optional.of(
                AgentState.initial(config, persisted, found, host.random().nextLong(), now));
        tick();
    }

    /**
     * Sets whether the agent takes part in failover without an orchestrator, which agents of earlier releases do not.
     */
    void mayDecide(boolean on) {
        decider.ifPresent(running -> running.etcd().forget());
        decider = Optional.empty();
        if (on) {
            var life = ++deciderLives;
            decider = Optional.of(new VirtualDecider(
                    host,
                    config,
                    processId * 100 + life,
                    step -> execute(() -> {
                        if (decider.isPresent() && life == deciderLives) {
                            step.run();
                        }
                    }),
                    this::put));
        }
    }

    /** Runs {@code restart} when the process exits unexpectedly. */
    void onFailure(Runnable restart) {
        onFailure = restart;
    }

    /** The configuration that it has saved for its next start. */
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

    /** Exits because its instance was removed. */
    void endAsRemoved() {
        retire();
        host.postgres().killPostmaster();
    }

    /** Exits without being restarted. */
    void retire() {
        onFailure(() -> {});
        kill("retired");
    }

    /** Whether no work on the server is in progress. */
    boolean isIdle() {
        return actions.isIdle();
    }

    boolean hasEnded() {
        return ended;
    }

    long processId() {
        return processId;
    }

    Optional<AgentState> state() {
        return state;
    }

    // Running, frozen, dead

    /** Runs a step on one of the process's threads: at once, when the process resumes, or never if it has exited. */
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

    /** Continues the process, or suspends it if it is frozen or its machine is stalled. */
    void resume() {
        lease.freeze(frozen || host.clock().isStalled());
        decider.ifPresent(
                running -> running.etcd().freeze(frozen || host.clock().isStalled()));
        // Inputs first: they are already in the loop's queue when the other threads wake up.
        drain();
        for (var left = held.size(); left > 0 && !held.isEmpty(); left--) {
            execute(held.poll());
        }
    }

    /** Ends the process; its peers see that at once. */
    void kill(String why) {
        if (!ended) {
            vanish(why);
            socket.close();
            onFailure.run();
        }
    }

    /** Ends the process without closing its connections, as a host crash does. */
    void vanish(String why) {
        if (!ended) {
            ended = true;
            wake.unset();
            fence.end();
            lease.forget();
            mayDecide(false);
            host.postgres().agentEnded();
            host.watchdog().hungUp();
            inputs.clear();
            held.clear();
            host.history().note(new TraceEvent.AgentEnded(host.instance(), why));
        }
    }

    // Messages

    VirtualControlSocket socket() {
        return socket;
    }

    /** Takes a message from an orchestrator that has said hello. */
    void receive(long channel, ToAgent message) {
        if (message instanceof ToAgent.Upgrade(var upgrade)) {
            upgrades.receive(upgrade);
        } else if (message instanceof ToAgent.Jobs(var orders)) {
            jobs = orders;
            put(new Input.IntegrityChanged(VirtualJobs.answer(jobs, software)));
        } else {
            put(new Input.Received(channel, message));
        }
    }

    /** Passes the agent's report to its own decider, if it has one. */
    void reportToDecider(AgentReport report) {
        var now = state.orElseThrow();
        decider.ifPresent(running ->
                running.reported(new OwnView(now.config(), now.persisted().assignment(), report, now.isReplaced())));
    }

    /** Reports the installed software, which only a running server reveals. */
    void survey(Software installed) {
        var found = host.postgres().isRunning() ? installed : null;
        if (!Objects.equals(found, software)) {
            software = found;
            put(new Input.IntegrityChanged(VirtualJobs.answer(jobs, software)));
        }
    }

    // The loop

    void tick() {
        put(new Input.Tick());
    }

    void put(Input input) {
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
        if (sleepsUntilHealthCheck && now - healthCheckAtNanos >= 0) {
            step(new Input.Tick(), healthCheckAtNanos);
            var quiet = state.filter(next -> now - next.idle().untilNanos() < 0);
            if (ended || (input instanceof Input.Tick && quiet.isPresent())) {
                return;
            }
        }
        step(input, now);
    }

    /** @param now by the host's clock; for a health check that began earlier, its start */
    private void step(Input input, long now) {
        count(now);
        var before = state.orElseThrow();
        actions.beforeStep(input, before.config(), now);
        Step step;
        try {
            step = AgentDecider.step(before, input, now);
        } catch (RuntimeException bug) {
            kill("broken: " + bug);
            return;
        }
        state = Optional.of(step.next());
        for (var action : step.actions()) {
            actions.perform(action, step.next(), now);
        }
        actions.afterStep(input);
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
        } else if (++steps == BUSY_LOOP_STEPS) {
            host.history().note(new TraceEvent.AgentRestless(host.instance(), steps));
        }
    }

    private void sleep(Step step) {
        var quiet = step.next().idle();
        healthCheckAtNanos = step.wakeAtNanos();
        var seenNanos = healthCheckAtNanos + actions.healthCheckNanos();
        sleepsUntilHealthCheck = quiet.isOnlyPollDue(healthCheckAtNanos) && seenNanos - quiet.untilNanos() < 0;
        wake.set(sleepsUntilHealthCheck ? seenNanos : healthCheckAtNanos);
    }

    @Override
    public void acknowledged(long deadlineNanos) {
        put(new Input.DeadlineAcknowledged(deadlineNanos));
    }
}
