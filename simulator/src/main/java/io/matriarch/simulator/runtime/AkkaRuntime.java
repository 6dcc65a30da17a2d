package io.matriarch.simulator.runtime;

import akka.actor.BootstrapSetup;
import akka.actor.ExtendedActorSystem;
import akka.actor.InternalActorRef;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.persistence.Persistence;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scala.Function0;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * One actor system on virtual time, reused for many trials because creating it is expensive. Everything runs on the
 * thread that called {@link #begin}. At each virtual instant the ready mailboxes run in an order drawn from the trial's
 * seed, until none is ready.
 */
public final class AkkaRuntime implements AutoCloseable {

    /** Far more events per virtual second than any finite trial has. */
    private static final int MOST_IN_A_SECOND = 1_000_000;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final VirtualTime time = new VirtualTime();
    private final ReadyTasks ready = new ReadyTasks();
    private Optional<SeededThreadRandom> threadRandom = Optional.empty();
    private final TrialSetup trial = new TrialSetup();
    private final ExtendedActorSystem system;
    private final List<InternalActorRef> spawned = new ArrayList<>();
    private long secondBeganNanos;
    private int happened;
    private boolean paused;
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();

    private AkkaRuntime() {
        var bootstrap = BootstrapSetup.create().withConfig(config()).withDefaultExecutionContext(ready);
        var setup = ActorSystemSetup.create(bootstrap, trial);
        this.system = (ExtendedActorSystem) ScopedValue.where(
                        VirtualScheduler.CREATING, new VirtualScheduler.Clockwork(time, ready))
                .call(() -> BlockContext.withBlockContext(new Draining(), (Function0<akka.actor.ActorSystem>)
                        () -> akka.actor.ActorSystem.create("simulation", setup)));
        drain();
    }

    /** Creates a system, and warms up what Akka initializes lazily. */
    public static AkkaRuntime create() {
        var runtime = new AkkaRuntime();
        runtime.begin(0);
        Persistence.get(runtime.system);
        runtime.use(new VirtualDatabase(
                runtime.time,
                new RandomSource(0),
                Calibration.shipped(),
                new History(runtime.time, History.Precision.MOMENTS)));
        AkkaWarmup.in(runtime);
        runtime.end();
        return runtime;
    }

    /** The clock, which is reset for each trial. */
    public VirtualTime time() {
        return time;
    }

    /** Begins a trial, on the calling thread: time is 0, nothing is scheduled, and Akka draws from {@code seed}. */
    public void begin(long seed) {
        paused = false;
        held.clear();
        time.reset();
        secondBeganNanos = 0;
        happened = 0;
        var randomSource = new RandomSource(seed);
        ready.begin(randomSource.of("interleaving"));
        threadRandom =
                Optional.of(SeededThreadRandom.begin(randomSource.of("akka").nextLong()));
    }

    /** Sets the database for events and snapshots. */
    public void use(VirtualDatabase database) {
        trial.use(database);
    }

    /** The same, and binds that persistence ID to it until the trial ends. */
    public void use(String persistenceId, VirtualDatabase database) {
        trial.use(persistenceId, database);
    }

    /** Starts an actor that ends with the trial. */
    public <T> ActorRef<T> spawn(Behavior<T> behavior) {
        var actor = Adapter.spawnAnonymous(system, behavior);
        spawned.add((InternalActorRef) Adapter.toClassic(actor));
        return actor;
    }

    /** The actor takes no further message; its children follow as soon as it has ended. */
    public void stop(ActorRef<?> actor) {
        ((InternalActorRef) Adapter.toClassic(actor)).stop();
    }

    /**
     * Runs the trial until its clock shows {@code untilNanos}.
     *
     * @throws ForeignThreadException when another thread took part
     * @throws EndlessException if the trial loops without advancing time
     */
    public void runUntil(long untilNanos) {
        drain();
        while (time.nextNanos() <= untilNanos) {
            time.advance();
            count();
            drain();
        }
        time.skipTo(untilNanos);
    }

    /** While paused no actor runs: messages and expired timers wait, and virtual time goes on. */
    public void pause(boolean on) {
        paused = on;
        while (!paused && !held.isEmpty()) {
            held.remove().run();
        }
    }

    /** Runs work of an orchestrator's other threads: at once, or in its order at the end of a pause. */
    public void whenRunning(Runnable work) {
        if (paused) {
            held.add(work);
        } else {
            work.run();
        }
    }

    /** Runs the ready mailboxes until all are empty, without advancing time. */
    public void drain() {
        // A task can make other mailboxes ready.
        while (!paused && ready.runOne()) {
            count();
        }
        if (ready.foreign().isPresent()) {
            throw new ForeignThreadException(ready.foreign().get());
        }
    }

    private void count() {
        if (time.nowNanos() - secondBeganNanos >= SECOND_NANOS) {
            secondBeganNanos = time.nowNanos();
            happened = 0;
        }
        if (++happened > MOST_IN_A_SECOND) {
            happened = 0;
            throw new EndlessException("more than %d events within one virtual second".formatted(MOST_IN_A_SECOND));
        }
    }

    /** The first use by a thread other than the trial's, if any. */
    public Optional<String> foreignThread() {
        return ready.foreign();
    }

    /** How many turns mailboxes have had in this trial. */
    public long turns() {
        return ready.turns();
    }

    /**
     * Ends the trial, and stops all its actors and timers.
     *
     * @throws IllegalStateException when an actor lives on
     */
    public void end() {
        spawned.forEach(InternalActorRef::stop);
        trial.renewPlugins();
        while (ready.runOne()) {
            // Until all have stopped.
        }
        var left = spawned.stream().filter(actor -> !actor.isTerminated()).toList();
        spawned.clear();
        time.reset();
        giveThreadBack();
        if (!left.isEmpty()) {
            throw new IllegalStateException("still alive at the end of the trial: %s".formatted(left));
        }
    }

    /** Terminates the actor system. */
    @Override
    public void close() {
        begin(0);
        system.terminate();
        while (ready.runOne() || time.advance()) {
            // Until nothing is left to do.
        }
        giveThreadBack();
    }

    private void giveThreadBack() {
        threadRandom.ifPresent(SeededThreadRandom::end);
        threadRandom = Optional.empty();
    }

    private static Config config() {
        var reference = ConfigFactory.defaultReference();
        var loader = AkkaRuntime.class.getClassLoader();
        var production = ConfigFactory.parseResources(loader, "matriarch-journal.conf")
                .withFallback(reference)
                .resolve();
        var journal = production.getConfig("jdbc-journal");
        var snapshots = production.getConfig("jdbc-snapshot-store");
        var config = ConfigFactory.parseResources(loader, "matriarch-simulation.conf")
                .withValue("virtual-journal.circuit-breaker", journal.getValue("circuit-breaker"))
                .withValue("virtual-snapshot-store.circuit-breaker", snapshots.getValue("circuit-breaker"))
                .withValue("virtual-snapshot-store.snapshot-is-optional", snapshots.getValue("snapshot-is-optional"));
        return config.withFallback(reference).resolve();
    }

    /** Akka blocks on its guardian actors while it starts, so the blocked thread has to run them. */
    private final class Draining implements BlockContext {
        @Override
        public <T> T blockOn(Function0<T> thunk, CanAwait permission) {
            while (ready.runOne()) {
                // Runs the tasks that the caller waits for.
            }
            return thunk.apply();
        }
    }
}
