package io.matriarch.simulator.node;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.deadman.WatchdogRule;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.postgres.VirtualPostgres;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The watchdog of a host and the agent's connection to it. It is a separate process that neither dies nor freezes with
 * the agent, and pauses only with the whole machine. An agent starts one if it finds none or loses it.
 */
final class VirtualWatchdog {

    /** The agent, which runs steps only while its process does. */
    interface ConnectedAgent extends Executor {
        void acknowledged(long deadlineNanos);
    }

    private static final long SHORTEST_WAIT = Duration.ofMillis(1).toNanos();
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    /** From its start until it enforces a deadline; a second was measured on a busy machine. */
    private static final long START = Duration.ofMillis(300).toNanos();

    /** A round trip over its socket, measured at tens of microseconds. */
    private static final long ANSWER = 60_000;

    private static final WatchdogDeadline REST = new WatchdogDeadline.Disarmed();
    private static final WatchdogDeadline UNWATCHED = new WatchdogDeadline.NoWatchdog();

    private final InstanceId instance;
    private final NodeClock clock;
    private final VirtualPostgres postgres;
    private final History history;
    private final NodeClock.Timer timer;
    private final NodeClock.Timer startTimer;
    private Optional<ConnectedAgent> agent = Optional.empty();
    private WatchdogDeadline told = REST;
    /** What it enforces; {@link WatchdogDeadline.NoWatchdog} while no watchdog runs. */
    private WatchdogDeadline inForce = UNWATCHED;

    /** The end of an early freeze: as the agent has sent it, and as the watchdog enforces it. */
    private Optional<Long> toldFrozenUntil = Optional.empty();

    private Optional<Long> frozenUntil = Optional.empty();
    private boolean killing;
    private boolean missed;
    private boolean waived;
    private boolean mayBeFrozen;

    VirtualWatchdog(InstanceId instance, NodeClock clock, VirtualPostgres postgres, History history) {
        this.instance = instance;
        this.clock = clock;
        this.postgres = postgres;
        this.history = history;
        timer = clock.timer(this::check);
        startTimer = clock.timer(this::started);
    }

    private boolean isThere() {
        return !(inForce instanceof WatchdogDeadline.NoWatchdog);
    }

    /** Whether it enforces a write deadline. */
    boolean isGuarding() {
        return inForce instanceof WatchdogDeadline.Armed;
    }

    /** A new agent connects, and learns what the previous agent sent last. */
    WatchdogDeadline connect(ConnectedAgent successor) {
        agent = Optional.of(successor);
        told = isThere() ? inForce : REST;
        toldFrozenUntil = Optional.empty();
        if (!isThere()) {
            startTimer.set(clock.nanos() + START);
        }
        return inForce;
    }

    /** The agent sets or clears the write deadline. */
    void tell(WatchdogDeadline what) {
        if (what instanceof WatchdogDeadline.Disarmed && (postgres.isWritable() || postgres.isFrozen())) {
            waived = true;
            history.note(new TraceEvent.DeadlineWaived(instance, true));
        }
        told = what;
        if (isThere()) {
            hear();
        }
    }

    /** Its agent begins, moves or ends an early freeze. */
    void freezeUntil(long untilNanos) {
        toldFrozenUntil = Optional.of(untilNanos);
        if (isThere()) {
            hearOfEarlyFreeze();
            if (!killing) {
                check();
            }
        }
    }

    private void hearOfEarlyFreeze() {
        mayBeFrozen |= toldFrozenUntil.isPresent() && !toldFrozenUntil.equals(frozenUntil);
        frozenUntil = toldFrozenUntil;
    }

    private boolean isFrozenEarly() {
        return frozenUntil.isPresent() && WatchdogRule.isFrozenEarly(clock.nanos(), frozenUntil.get());
    }

    private void hear() {
        inForce = told;
        hearOfEarlyFreeze();
        if (waived && isGuarding()) {
            waived = false;
            history.note(new TraceEvent.DeadlineWaived(instance, false));
        }
        killing &= isGuarding();
        if (!killing) {
            check();
        }
        if (inForce instanceof WatchdogDeadline.Armed(var until, var _)) {
            clock.after(ANSWER, () -> agent.filter(_ -> isThere()).ifPresent(there -> there.acknowledged(until)));
        }
    }

    /** The agent has exited. A watchdog with nothing to enforce exits too. */
    void hungUp() {
        agent = Optional.empty();
        endIfIdle();
    }

    private void endIfIdle() {
        if (agent.isEmpty() && inForce instanceof WatchdogDeadline.Disarmed && !mayBeFrozen) {
            end();
        }
    }

    /** {@code kill -9}. The agent notices at once, unless it is frozen. */
    void kill() {
        if (isThere()) {
            end();
            missed = true;
            history.note(new TraceEvent.DeadmanKilled(instance));
            agent.ifPresent(there -> there.execute(() -> startTimer.set(clock.nanos() + START)));
        }
    }

    /** It ends, or the host goes down. */
    void end() {
        inForce = UNWATCHED;
        frozenUntil = Optional.empty();
        killing = false;
        mayBeFrozen = false;
        timer.unset();
        startTimer.unset();
    }

    /** Without an agent, a new watchdog enforces what it was started with. */
    private void started() {
        if (missed) {
            missed = false;
            history.note(new TraceEvent.DeadmanReplaced(instance));
        }
        inForce = told;
        check();
        agent.ifPresentOrElse(there -> there.execute(this::hearIfThere), this::hungUp);
    }

    private void hearIfThere() {
        if (isThere()) {
            hear();
        }
    }

    /** Another program sends SIGCONT to the server. The real watchdog takes up to 50 ms to see that. */
    void serverContinued() {
        if (!postgres.isFrozen() || killing) {
            return;
        }
        if (WatchdogRule.at(clock.nanos(), inForce, true) == WatchdogRule.KILL) {
            killServer();
        } else if (!isFrozenEarly()) {
            postgres.freeze(false);
        }
    }

    private void check() {
        var now = clock.nanos();
        var rule = WatchdogRule.at(now, inForce, false);
        if (rule == WatchdogRule.LET_RUN && isFrozenEarly()) {
            mayBeFrozen = true;
            postgres.freeze(true);
            var next = now + WatchdogRule.AGENT_GOES_FIRST_NANOS;
            timer.set(
                    inForce instanceof WatchdogDeadline.Armed guard
                            ? Math.clamp(guard.untilNanos(), now + 1, next)
                            : next);
        } else if (rule == WatchdogRule.LET_RUN) {
            letRun();
        } else if (!postgres.isRunning()) {
            agent.ifPresentOrElse(_ -> timer.set(now + POLL_NANOS), this::end);
        } else if (rule == WatchdogRule.FREEZE) {
            mayBeFrozen = true;
            postgres.freeze(true);
            timer.set(now + WatchdogRule.AGENT_GOES_FIRST_NANOS);
        } else {
            killServer();
        }
    }

    private void letRun() {
        if (inForce instanceof WatchdogDeadline.Armed guard) {
            // The next check has to be later than this one, even under a mutant that never lets a deadline pass.
            timer.set(Math.max(guard.untilNanos(), clock.nanos() + SHORTEST_WAIT));
        } else {
            timer.unset();
        }
        if (mayBeFrozen) {
            mayBeFrozen = false;
            postgres.freeze(false);
            endIfIdle();
        }
    }

    private void killServer() {
        killing = true;
        timer.unset();
        postgres.kill(VirtualPostgres.WATCHDOG, _ -> killed());
    }

    private void killed() {
        if (killing) {
            killing = false;
            timer.set(clock.nanos() + POLL_NANOS);
        }
    }

    /** An adoption starts the watchdog before the agent asks for it. */
    void startAtRest() {
        end();
        inForce = REST;
    }
}
