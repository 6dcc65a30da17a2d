package io.matriarch.simulator.world.node;

import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.deadman.internal.WatchdogRule;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.world.postgres.VirtualPostgres;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The deadman of a host, as the production's {@code Deadman} and the agent's way to it: a process of its own, which neither dies nor
 * freezes with the agent, and stands still only when the whole machine does. An agent that finds none, or loses it, starts one.
 */
final class VirtualDeadman {

    /** Who tells it what to do: runs as the agent's process runs. */
    interface Attendant extends Executor {
        void acknowledged(long deadlineNanos);
    }

    private static final long SHORTEST_WAIT = Duration.ofMillis(1).toNanos();
    private static final long BETWEEN_LOOKS = Duration.ofMillis(200).toNanos();

    /** From the start of its JVM until it guards; on a busy machine it took a second. */
    private static final long START = Duration.ofMillis(300).toNanos();

    /** A line through a socket and back, measured: tens of microseconds. */
    private static final long ANSWER = 60_000;

    private static final Vigil REST = new Vigil.Rest();
    private static final Vigil UNWATCHED = new Vigil.Unwatched();

    private final InstanceId instance;
    private final NodeClock clock;
    private final VirtualPostgres postgres;
    private final History history;
    private final NodeClock.Timer timer;
    private final NodeClock.Timer birth;
    private Optional<Attendant> agent = Optional.empty();
    private Vigil told = REST;
    /** What it keeps to; {@link Vigil.Unwatched} while there is none. */
    private Vigil vigil = UNWATCHED;

    /** The end of an early freeze as its agent has told it, and as it keeps to it. */
    private Optional<Long> toldFrozenUntil = Optional.empty();

    private Optional<Long> frozenUntil = Optional.empty();
    private boolean killing;
    private boolean missed;
    private boolean waived;
    private boolean mayBeFrozen;

    VirtualDeadman(InstanceId instance, NodeClock clock, VirtualPostgres postgres, History history) {
        this.instance = instance;
        this.clock = clock;
        this.postgres = postgres;
        this.history = history;
        timer = clock.timer(this::look);
        birth = clock.timer(this::born);
    }

    private boolean isThere() {
        return !(vigil instanceof Vigil.Unwatched);
    }

    /** Whether it would end a server that accepts writes for too long. */
    boolean isGuarding() {
        return vigil instanceof Vigil.Guard;
    }

    /** An agent comes and asks what its predecessor said last. */
    Vigil attend(Attendant successor) {
        agent = Optional.of(successor);
        told = isThere() ? vigil : REST;
        toldFrozenUntil = Optional.empty();
        if (!isThere()) {
            birth.set(clock.nanos() + START);
        }
        return vigil;
    }

    /** Its agent says what to do from now on. */
    void tell(Vigil what) {
        if (what instanceof Vigil.Rest && (postgres.isWritable() || postgres.isFrozen())) {
            waived = true;
            history.note(new Happening.DeadlineWaived(instance, true));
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
                look();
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
        vigil = told;
        hearOfEarlyFreeze();
        if (waived && isGuarding()) {
            waived = false;
            history.note(new Happening.DeadlineWaived(instance, false));
        }
        killing &= isGuarding();
        if (!killing) {
            look();
        }
        if (vigil instanceof Vigil.Guard(var until, var _)) {
            clock.after(ANSWER, () -> agent.filter(_ -> isThere()).ifPresent(there -> there.acknowledged(until)));
        }
    }

    /** Its agent is gone. One that has nothing to guard ends then, too. */
    void hungUp() {
        agent = Optional.empty();
        endIfIdle();
    }

    private void endIfIdle() {
        if (agent.isEmpty() && vigil instanceof Vigil.Rest && !mayBeFrozen) {
            end();
        }
    }

    /** {@code kill -9}. Its agent sees that at once, unless it is frozen. */
    void kill() {
        if (isThere()) {
            end();
            missed = true;
            history.note(new Happening.DeadmanKilled(instance));
            agent.ifPresent(there -> there.execute(() -> birth.set(clock.nanos() + START)));
        }
    }

    /** It ends, or the host goes down. */
    void end() {
        vigil = UNWATCHED;
        frozenUntil = Optional.empty();
        killing = false;
        mayBeFrozen = false;
        timer.unset();
        birth.unset();
    }

    /** One that nobody is there to tell what to do keeps to what it was started with. */
    private void born() {
        if (missed) {
            missed = false;
            history.note(new Happening.DeadmanReplaced(instance));
        }
        vigil = told;
        look();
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
        if (WatchdogRule.at(clock.nanos(), vigil, true) == WatchdogRule.KILL) {
            killServer();
        } else if (!isFrozenEarly()) {
            postgres.freeze(false);
        }
    }

    private void look() {
        var now = clock.nanos();
        var rule = WatchdogRule.at(now, vigil, false);
        if (rule == WatchdogRule.LET_RUN && isFrozenEarly()) {
            mayBeFrozen = true;
            postgres.freeze(true);
            var next = now + WatchdogRule.AGENT_GOES_FIRST_NANOS;
            timer.set(vigil instanceof Vigil.Guard guard ? Math.clamp(guard.untilNanos(), now + 1, next) : next);
        } else if (rule == WatchdogRule.LET_RUN) {
            letRun();
        } else if (!postgres.isRunning()) {
            agent.ifPresentOrElse(_ -> timer.set(now + BETWEEN_LOOKS), this::end);
        } else if (rule == WatchdogRule.FREEZE) {
            mayBeFrozen = true;
            postgres.freeze(true);
            timer.set(now + WatchdogRule.AGENT_GOES_FIRST_NANOS);
        } else {
            killServer();
        }
    }

    private void letRun() {
        if (vigil instanceof Vigil.Guard guard) {
            // Also where a mutant lets no deadline pass the next look is later than this one.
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
        postgres.kill(VirtualPostgres.DEADMAN, _ -> killed());
    }

    private void killed() {
        if (killing) {
            killing = false;
            timer.set(clock.nanos() + BETWEEN_LOOKS);
        }
    }

    /** A takeover starts one before the agent asks for it. */
    void startAtRest() {
        end();
        vigil = REST;
    }
}
