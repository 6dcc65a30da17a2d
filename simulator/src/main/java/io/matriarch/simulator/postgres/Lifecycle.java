package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.WalRetainers;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The agent's work on the server itself: start, promotion and configuration. */
final class Lifecycle {

    private static final long LAUNCH_NANOS = 8_000_000;
    private static final long TAKE_HOLD_NANOS = 20_000_000;
    private static final long FILE_NANOS = 3_000_000;
    private static final long ANSWER_NANOS = 3_000_000_000L;
    private static final long CATALOG_TIMEOUT_NANOS = 300_000_000_000L;
    private static final long SLOTS_TIMEOUT_NANOS = 1_000_000_000L;
    private static final long CHECKPOINT_TIMEOUT_NANOS = 600_000_000_000L;
    private static final int ROLES_BYTES = 6_000;

    private final AgentSide agent;
    private final VirtualServer server;

    Lifecycle(AgentSide agent) {
        this.agent = agent;
        this.server = agent.server;
    }

    /** How a server is started. */
    private enum Role {
        PRIMARY,
        STANDBY,
        STANDBY_OF_NOBODY
    }

    void initialize(Consumer<WorkResult> done) {
        agent.during(ServerState.INITIALIZING, done, ended -> {
            var machine = agent.machine;
            if (!(agent.disk.inspect(false) instanceof DataDirectory.Absent)) {
                ended.accept(AgentSide.failed("a data directory already exists"));
                return;
            }
            agent.after(machine.draw(machine.calibration.initdb()), () -> {
                if (machine.diskIsFull()) {
                    ended.accept(AgentSide.failed("initdb: error: could not write: No space left on device"));
                    return;
                }
                var origin = agent.disk.origin;
                agent.disk.origin = null;
                agent.disk.replaceBy(
                        origin != null
                                ? origin
                                : DataFiles.initialized(DataFiles.newSystem(machine.random), machine.self));
                machine.history.note(new TraceEvent.DataReplaced(machine.self, "initdb", false));
                ended.accept(AgentSide.done());
            });
        });
    }

    void startPrimary(ServerSettings settings, Consumer<WorkResult> done) {
        start(Role.PRIMARY, null, settings, done);
    }

    void startStandby(Upstream leader, ServerSettings settings, Consumer<WorkResult> done) {
        server.receiver.gate(gate -> gate.in(settings.cluster()).permit());
        start(Role.STANDBY, leader, settings, done);
    }

    void startAlone(ServerSettings settings, Consumer<WorkResult> done) {
        start(Role.STANDBY_OF_NOBODY, null, settings, done);
    }

    private void start(Role role, @Nullable Upstream leader, ServerSettings settings, Consumer<WorkResult> done) {
        agent.during(null, done, ended -> {
            var data = agent.disk.data();
            if (data == null) {
                ended.accept(AgentSide.failed("there is no usable data directory: " + agent.disk.inspect(false)));
                return;
            }
            data.standby |= role != Role.PRIMARY;
            data.dropUnusedPlaceholders();
            agent.answered = false;
            agent.endedOnPurpose = false;
            agent.forgetEnd();
            server.configure(Parameters.of(settings));
            if (leader != null) {
                toldToFollow(leader);
            }
            server.commits.follow(agent.disk.waitsFor());
            var kills = agent.kills;
            agent.after(LAUNCH_NANOS, () -> launch(role, leader, kills, ended));
        });
    }

    private void launch(Role role, @Nullable Upstream leader, int killsBefore, Consumer<WorkResult> ended) {
        if (agent.kills != killsBefore) {
            ended.accept(AgentSide.failed("PostgreSQL was fenced during startup"));
        } else if (agent.machine.cannotCreateFiles()) {
            ended.accept(AgentSide.failed("PostgreSQL exited with code 1: FATAL:  could not write lock file"
                    + " \"postmaster.pid\": No space left on device"));
        } else {
            server.start(role == Role.PRIMARY, leader);
            agent.watch();
            var mine = server.incarnation();
            agent.after(
                    agent.machine.upTo(TAKE_HOLD_NANOS),
                    () -> ended.accept(
                            server.isRunning() && server.incarnation() == mine
                                    ? AgentSide.done()
                                    : AgentSide.failed("PostgreSQL exited with code 9")));
        }
    }

    /** A new agent watches the server that its predecessor has left running. */
    void adopt(Consumer<WorkResult> done) {
        agent.after(FILE_NANOS, () -> {
            agent.answered = server.isRunning();
            if (server.isRunning() && !agent.isWatching()) {
                agent.watch();
            }
            var quorum = agent.disk.waitsFor() instanceof SyncRule.Any(var _, var names)
                    && names.getFirst().contains("@");
            done.accept(new WorkResult.Adopted(server.isRunning(), !quorum));
        });
    }

    void follow(Upstream leader, ServerSettings settings, Consumer<WorkResult> done) {
        agent.after(FILE_NANOS, () -> {
            var data = agent.disk.data();
            if (data == null || !data.standby) {
                done.accept(AgentSide.failed("PostgreSQL is not a standby"));
                return;
            }
            server.configure(Parameters.of(settings));
            data.dropUnusedPlaceholders();
            toldToFollow(leader);
            server.receiver.gate(gate -> gate.in(settings.cluster()).permit());
            if (server.isRunning()) {
                server.receiver.follow(leader);
            }
            done.accept(AgentSide.done());
        });
    }

    /**
     * In quorum mode a standby's commits are set to wait indefinitely, in case it is promoted before it gets its
     * synchronous standbys.
     */
    private void toldToFollow(Upstream leader) {
        var rule = leader.epoch().isPresent() ? SyncRule.forEver() : new SyncRule.Off();
        agent.disk.waitFor(rule);
        server.commits.follow(rule);
    }

    /** Stops the WAL receiver, which exits once it gets CPU time and its fsync returns. */
    void detach(ServerSettings settings, Consumer<WorkResult> done) {
        agent.after(FILE_NANOS, () -> {
            var data = agent.disk.data();
            if (data == null || !data.standby) {
                done.accept(AgentSide.failed("PostgreSQL is not a standby"));
                return;
            }
            server.configure(Parameters.of(settings));
            server.receiver.follow(null);
            awaitDetached(ANSWER_NANOS, done);
        });
    }

    private void awaitDetached(long timeoutNanos, Consumer<WorkResult> done) {
        if (!server.receiver.isThere() && !agent.machine.fsyncIsStalled()) {
            done.accept(AgentSide.done());
        } else if (timeoutNanos <= 0) {
            done.accept(AgentSide.timedOut("the WAL receiver did not exit"));
        } else {
            agent.after(FILE_NANOS, () -> awaitDetached(timeoutNanos - FILE_NANOS, done));
        }
    }

    void reconfigure(ServerSettings settings, Consumer<WorkResult> done) {
        agent.after(FILE_NANOS, () -> {
            server.receiver.gate(gate -> gate.in(settings.cluster()));
            agent.contents.configured(settings);
            server.configure(Parameters.of(settings));
            done.accept(AgentSide.done());
        });
    }

    // Promotion

    void promote(Duration timeout, Optional<Timeline> least, Consumer<WorkResult> done) {
        var data = agent.disk.data();
        if (data != null && data.standby) {
            least.ifPresent(data::skipTo);
        }
        if (server.isWritable() && !server.isHung() && !server.isExhausted()) {
            agent.after(agent.machine.draw(agent.machine.calibration.look()), () -> done.accept(AgentSide.done()));
        } else if (agent.disk.data() == null) {
            agent.after(1, () -> done.accept(AgentSide.failed("cannot write the promote file")));
        } else if (!server.isRunning()) {
            agent.after(FILE_NANOS, () -> done.accept(AgentSide.failed("PostgreSQL exited during promotion")));
        } else {
            new Promotion(timeout, done).begin();
        }
    }

    /** Waits until the server accepts writes, exits, or the timeout passes. */
    private final class Promotion {
        private static final long POLL_NANOS = 5_000_000;

        private final Consumer<WorkResult> done;
        private final long deadlineNanos;
        private final Duration timeout;
        private final int mine = server.incarnation();

        Promotion(Duration timeout, Consumer<WorkResult> done) {
            this.timeout = timeout;
            this.done = done;
            deadlineNanos = agent.machine.localNanos() + timeout.toNanos();
        }

        void begin() {
            server.startup.promote();
            poll();
        }

        private void poll() {
            if (server.incarnation() != mine) {
                done.accept(AgentSide.failed("PostgreSQL exited during promotion"));
            } else if (server.isWritable() && !server.isHung() && !server.isExhausted()) {
                done.accept(AgentSide.done());
            } else if (agent.machine.localNanos() >= deadlineNanos) {
                done.accept(AgentSide.timedOut("promotion took more than " + timeout));
            } else {
                agent.after(POLL_NANOS, this::poll);
            }
        }
    }

    // SQL statements

    /** Why the server refuses statements; empty if it accepts them. */
    private Optional<String> refusal() {
        return switch (server.phase()) {
            case DOWN -> Optional.of("Connection refused");
            case STARTING -> Optional.of("the database system is starting up (57P03)");
            case STOPPING -> Optional.of("the database system is shutting down (57P03)");
            case RUNNING ->
                server.isExhausted() ? Optional.of("sorry, too many clients already (53300)") : Optional.empty();
        };
    }

    /** Runs a statement, retrying while the server is hung. */
    void ask(long timeoutNanos, String tooLong, Consumer<WorkResult> done, Runnable then) {
        if (server.isRunning() && server.isHung()) {
            var pause = Math.min(timeoutNanos, 20_000_000);
            agent.after(pause, () -> {
                if (timeoutNanos <= pause) {
                    done.accept(AgentSide.timedOut(tooLong));
                } else {
                    ask(timeoutNanos - pause, tooLong, done, then);
                }
            });
            return;
        }
        var refusal = refusal();
        agent.after(agent.machine.draw(agent.machine.calibration.look()), () -> {
            if (refusal.isPresent()) {
                done.accept(AgentSide.failed(refusal.get()));
            } else {
                then.run();
            }
        });
    }

    void checkpoint(Consumer<WorkResult> done) {
        ask(
                CHECKPOINT_TIMEOUT_NANOS,
                "the checkpoint took more than 10 min",
                done,
                () -> agent.after(
                        agent.machine.draw(agent.machine.calibration.fastShutdown()) / 2,
                        () -> finishCheckpoint(CHECKPOINT_TIMEOUT_NANOS, done)));
    }

    private void finishCheckpoint(long timeoutNanos, Consumer<WorkResult> done) {
        if (server.phase() != VirtualServer.Phase.RUNNING) {
            done.accept(AgentSide.failed("This connection has been closed."));
        } else if (timeoutNanos <= 0) {
            done.accept(AgentSide.timedOut("the checkpoint took more than 10 min"));
        } else if (!server.isHung() && !server.commits.checkpointerIsLate() && server.checkpoint()) {
            done.accept(AgentSide.done());
        } else {
            agent.after(ANSWER_NANOS / 30, () -> finishCheckpoint(timeoutNanos - ANSWER_NANOS / 30, done));
        }
    }

    void converge(ServerSettings settings, Consumer<WorkResult> done) {
        var tooLong = "the declared roles and databases were not applied within 5 min";
        ask(server.isPrimary() ? CATALOG_TIMEOUT_NANOS : SLOTS_TIMEOUT_NANOS, tooLong, done, () -> {
            if (server.phase() != VirtualServer.Phase.RUNNING) {
                done.accept(AgentSide.failed("This connection has been closed."));
                return;
            }
            server.configure(Parameters.of(settings));
            converge(settings);
            agent.contents.applied(settings, server.isPrimary());
            agent.after(agent.machine.draw(agent.machine.calibration.look()), () -> done.accept(AgentSide.done()));
        });
    }

    /** Creates a slot for every other member and drops the cluster's unneeded ones. Only a primary creates roles. */
    void converge(ServerSettings settings) {
        server.settle();
        var data = server.data();
        var self = agent.machine.self;
        var wanted = new LinkedHashMap<String, Boolean>();
        for (var member : settings.members()) {
            if (!member.instance().equals(self)) {
                wanted.put(
                        member.instance().slotName(),
                        WalRetainers.retainsFor(
                                member,
                                self,
                                settings.members(),
                                server.isPrimary(),
                                other -> data.slots.isActive(other.slotName())));
            }
        }
        var ours = slotPrefix();
        data.slots.dropIdle(name -> isOfCluster(name, ours) && !wanted.containsKey(name));
        wanted.forEach((name, reserves) -> data.slots.create(name, reserves ? data.flushed : Slots.NOTHING));
        if (server.isPrimary()) {
            agent.machine.history.note(new TraceEvent.WalKept(agent.machine.self, data.slots.keepingWal()));
        }
        if (server.isPrimary() && !data.replicator) {
            data.replicator = true;
            server.commits.log(ROLES_BYTES);
        }
    }

    private String slotPrefix() {
        var name = agent.machine.self.slotName();
        return name.substring(0, name.lastIndexOf('_') + 1);
    }

    private static boolean isOfCluster(String slot, String prefix) {
        return slot.startsWith(prefix)
                && slot.length() > prefix.length()
                && slot.substring(prefix.length()).chars().allMatch(Character::isDigit);
    }

    List<String> slots() {
        var data = agent.disk.data();
        return data == null ? List.of() : data.slots.names();
    }

    List<String> inactiveSlotsKeepingWal() {
        var data = agent.disk.data();
        return data == null ? List.of() : data.slots.inactiveKeepingWal();
    }
}
