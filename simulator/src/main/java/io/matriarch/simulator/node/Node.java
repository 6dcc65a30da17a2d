package io.matriarch.simulator.node;

import io.matriarch.agent.identity.Identity;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.postgres.VirtualPostgres;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The host of one instance: a virtual machine with a monotonic clock, the agent's state file, PostgreSQL, at most one
 * agent, and its watchdog. It boots without an agent unless it is {@link #runUnderSystemd under systemd}.
 *
 * <p>A stalled machine pauses as a whole. Its monotonic clock stops while etcd's runs on, as in a paused virtual
 * machine, so no deadline on it notices the pause.
 */
public final class Node {

    /** The monotonic clock's value when the first processes start. */
    private static final long AFTER_BOOT_NANOS = Duration.ofSeconds(15).toNanos();

    private static final long LONGEST_UPTIME_NANOS = Duration.ofDays(400).toNanos();

    private static final Duration BETWEEN_IDENTITY_CHECKS = Duration.ofSeconds(5);
    private static final Duration RESTART_AFTER = Duration.ofMillis(500);

    private final AgentEnvironment host;
    private final HandoverFiles handover = new HandoverFiles();
    private final NodeAddress address;
    private final VirtualTime time;
    private Optional<VirtualAgent> agent = Optional.empty();
    private long agentSinceNanos;
    private long processes;
    private long boots = 1;
    private Optional<VirtualAgent> last = Optional.empty();
    private boolean underSystemd;
    private boolean oldAgent;
    private boolean up = true;
    private boolean hadAddress;
    private boolean hasAddress = true;
    private boolean home;
    private boolean withoutAgents;
    private Logins logins = Logins.WORK;

    /** The outcome of a command over SSH. */
    enum Logins {
        WORK,
        FAIL,
        HANG
    }

    /** A host that is up, with an empty disk. */
    public Node(
            InstanceId instance,
            NodeAddress address,
            VirtualTime time,
            RandomSource randomSource,
            Calibration calibration,
            Network network,
            VirtualPostgres postgres,
            VirtualEtcd etcd,
            Function<NodeAddress, Optional<Node>> members,
            History history) {
        this.address = address;
        this.time = time;
        var random = randomSource.of("node " + instance);
        // Each machine has another uptime, so that a mix-up of their clocks shows.
        var clock = new NodeClock(time, random.nextLong(AFTER_BOOT_NANOS, LONGEST_UPTIME_NANOS));
        var pledges = new VirtualStateFile(instance, clock, random, calibration.pledge(), history);
        host = new AgentEnvironment(
                instance,
                NetworkHost.of(instance),
                clock,
                pledges,
                new VirtualWatchdog(instance, clock, postgres, history),
                postgres,
                etcd,
                network,
                members,
                calibration,
                random,
                history);
    }

    // Its state

    public InstanceId instance() {
        return host.instance();
    }

    public NodeAddress address() {
        return address;
    }

    public NetworkHost place() {
        return host.place();
    }

    public VirtualPostgres postgres() {
        return host.postgres();
    }

    /** Whether it has power and an operating system; also when it is stalled. */
    public boolean isUp() {
        return up;
    }

    /** The state of its agent; empty if none runs or it is still starting. */
    public Optional<AgentState> agent() {
        return process().flatMap(VirtualAgent::state);
    }

    public long monotonicNanos() {
        return host.clock().nanos();
    }

    // Faults

    /**
     * Crashes the host until {@link #boot}.
     *
     * @param powerLost whether unsynced writes are lost
     */
    public void crash(boolean powerLost) {
        if (!up) {
            return;
        }
        up = false;
        agent.ifPresent(process -> process.vanish(powerLost ? "power failure" : "host crashed"));
        agent = Optional.empty();
        host.watchdog().end();
        host.clock().restart(AFTER_BOOT_NANOS);
        host.stateFile().crash(powerLost);
        host.postgres().hostCrashed(powerLost);
    }

    /** Crashes the host until {@link #boot}, and deletes its data directory. */
    public void loseData() {
        crash(false);
        host.postgres().loseData();
    }

    /** Reboots with another system's volume in place of its data directory. */
    public void restartWithOtherData() {
        crash(false);
        host.postgres().mountOther();
        boot();
    }

    /** Boots {@code copy}, a new machine without this one's address, from the files of this one's agent. */
    public void bootAs(Node copy) {
        copy.host.stateFile().restore(host.stateFile().onDisk());
        copy.hadAddress = hadAddress;
        copy.hasAddress = false;
        copy.underSystemd = true;
        last.ifPresent(before -> copy.startUnattended(before.keptConfig()));
    }

    /** Takes a snapshot of all its files; the result restarts it from them. */
    public Runnable snapshot() {
        var persisted = host.stateFile().onDisk();
        var files = host.postgres().snapshot();
        return () -> {
            var wasUp = up;
            crash(true);
            host.stateFile().restore(persisted);
            files.run();
            if (wasUp) {
                boot();
            }
        };
    }

    /** Reboots with its own volume. */
    public void restartWithOwnData() {
        crash(false);
        host.postgres().mountOwn();
        boot();
    }

    /** Boots the host, with neither agent nor PostgreSQL running. */
    public void boot() {
        if (up) {
            return;
        }
        up = true;
        boots++;
        host.clock().restart(AFTER_BOOT_NANOS);
        host.postgres().hostBooted();
        restartAgentSoon();
    }

    /** Its agent is started at boot and after a failure, and takes part in failover without an orchestrator. Call it before any is started. */
    public void runUnderSystemd() {
        underSystemd = true;
    }

    /** Its agent is of a release that cannot decide and does not report through etcd, or is upgraded. */
    public void runOldAgent(boolean on) {
        oldAgent = on;
        process().ifPresent(running -> running.mayDecide(underSystemd && !on));
    }

    /** As {@code AgentMain} does before anything else. The answer of etcd takes no time here. */
    private void startUnattended(AgentConfig config) {
        var identity = new Identity(config, hadAddress, Optional.of(hasAddress));
        if (identity.lacksAddress().isEmpty() && (host.postgres().isRunning() || !isRemoved(config))) {
            startAgent(config);
        }
    }

    private boolean isRemoved(AgentConfig config) {
        var identity = new Identity(config, hadAddress, Optional.of(hasAddress));
        return identity.question() instanceof EtcdStep.Transact<Optional<ClusterState>> read
                && read.then().apply(host.etcd().transactNow(host.place(), read.transaction()))
                        instanceof EtcdStep.Done<Optional<ClusterState>>(var state)
                && state.flatMap(identity::removalIn).isPresent();
    }

    /** As {@code IdentityGuard} does while an agent runs. */
    private void watchIdentity(VirtualAgent running, boolean wasCutOff) {
        host.clock().after(BETWEEN_IDENTITY_CHECKS.toNanos(), () -> {
            if (running.hasEnded()) {
                return;
            }
            if (running.isListening()
                    && !running.isFrozen()
                    && (wasCutOff || !running.socket().hasOrchestrator())
                    && isRemoved(running.keptConfig())) {
                running.endAsRemoved();
            } else {
                watchIdentity(running, !host.etcd().answers(host.place()));
            }
        });
    }

    private void restartAgentSoon() {
        var boot = boots;
        if (underSystemd) {
            host.clock().after(RESTART_AFTER.toNanos(), () -> {
                if (up && boot == boots) {
                    last.ifPresent(before -> {
                        if (isWithoutAgents()) {
                            restartAgentSoon();
                        } else {
                            startUnattended(before.keptConfig());
                        }
                    });
                }
            });
        }
    }

    /** Makes the running agent report that software. Without this call it reports none. */
    public void survey(Software installed) {
        process().ifPresent(running -> running.survey(installed));
    }

    public void killAgent() {
        endAgent("killed");
    }

    /** Ends the running agent and keeps new ones from starting, or allows them again. */
    public void breakAgents(boolean on) {
        withoutAgents = on;
        if (on) {
            endAgent("killed, and cannot be restarted");
        }
    }

    /** As {@link #breakAgents}, and every command over SSH fails or hangs. */
    public void breakLogins(boolean on, boolean hang) {
        logins = on ? (hang ? Logins.HANG : Logins.FAIL) : Logins.WORK;
        if (on) {
            endAgent("killed, and the host cannot start processes");
        }
    }

    Logins logins() {
        return logins;
    }

    public HandoverFiles handover() {
        return handover;
    }

    /** Ends the agent and its watchdog process, and deletes their state; PostgreSQL runs on. */
    public void uninstallAgent() {
        last = Optional.empty();
        if (process().isEmpty()) {
            host.history().note(new TraceEvent.AgentEnded(instance(), TraceEvent.AgentEnded.RELEASED));
        }
        endAgent(TraceEvent.AgentEnded.RELEASED);
        endWatchdog();
        host.stateFile().restore(PersistedState.NONE);
    }

    /** Another program sends SIGSTOP or SIGCONT to every process of PostgreSQL. */
    public void hangPostgres(boolean on) {
        host.postgres().hang(on);
        if (!on) {
            host.watchdog().serverContinued();
        }
    }

    public void killWatchdog() {
        host.watchdog().kill();
    }

    /** SIGSTOP or SIGCONT, to an agent that runs now. */
    public void freezeAgent(boolean on) {
        agent.ifPresent(process -> process.freeze(on));
    }

    /** Pauses or resumes the virtual machine. */
    public void stall(boolean on) {
        if (!up || host.clock().isStalled() == on) {
            return;
        }
        host.clock().stall(on);
        host.postgres().stall(on);
        agent.ifPresent(VirtualAgent::resume);
    }

    /**
     * Sets the rate of its monotonic clock.
     *
     * @param rate of real time, such as 0.5
     */
    public void clockRate(double rate) {
        host.clock().run(rate);
    }

    /** Blocks fsync of the agent's files while on. */
    public void stallFsync(boolean on) {
        host.stateFile().stall(on);
    }

    /** Makes some writes of the agent's state file fail. */
    public void fillDisk(boolean on) {
        host.stateFile().fill(on);
    }

    // For SSH connections

    /** Whether a connection that was made in that boot, or is made now, gets an answer. */
    boolean answers(long boot) {
        return boot == boots && answers();
    }

    boolean answers() {
        return up && !host.clock().isStalled();
    }

    long boots() {
        return boots;
    }

    NodeClock clock() {
        return host.clock();
    }

    /** The agent's process. */
    Optional<VirtualAgent> process() {
        return agent.filter(process -> !process.hasEnded());
    }

    /** How long ago the agent was started, in whole seconds. */
    Duration agentAge() {
        return Duration.ofSeconds(
                Duration.ofNanos(time.nowNanos() - agentSinceNanos).toSeconds());
    }

    /** Whether the instance's directory has been created on the host. */
    boolean hasHome() {
        return home;
    }

    void makeHome() {
        home = true;
    }

    /** Whether an agent that is started ends at once. */
    boolean isWithoutAgents() {
        return withoutAgents || logins != Logins.WORK;
    }

    /** The agent's process, started now when there is none. */
    VirtualAgent startAgent(AgentConfig config) {
        return process().orElseGet(() -> {
            var started = new VirtualAgent(host, handover, config, ++processes);
            agentSinceNanos = time.nowNanos();
            agent = Optional.of(started);
            last = agent;
            hadAddress |= hasAddress;
            watchIdentity(started, false);
            started.onFailure(this::restartAgentSoon);
            started.mayDecide(underSystemd && !oldAgent);
            return started;
        });
    }

    /** Ends the watchdog after fencing over SSH. */
    void endWatchdog() {
        host.watchdog().end();
    }

    /** Kills the agent, frozen or not; PostgreSQL runs on. */
    void endAgent(String why) {
        agent.ifPresent(process -> process.kill(why));
        agent = Optional.empty();
    }
}
