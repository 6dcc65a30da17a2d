package io.matriarch.simulator.orchestrator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.site.SiteMessenger;
import io.matriarch.orchestrator.cluster.ClusterActor;
import io.matriarch.orchestrator.cluster.ClusterDependencies;
import io.matriarch.persistence.journal.JournalHead;
import io.matriarch.persistence.journal.PersistenceIds;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.runtime.JournalRow;
import io.matriarch.simulator.runtime.VirtualDatabase;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Two orchestrators, numbered 1 and 2, and their shared journal. The older hosts the cluster's actor. If it dies, the
 * other takes over after the split-brain resolver's delay; a restarted one is the younger.
 */
public final class Orchestrators {

    /** Akka's default: a node that cannot be reached is downed after this long. */
    public static final Duration SPLIT_BRAIN_DELAY = Duration.ofSeconds(20);

    /** How long a starting process takes to join and to take over shards. */
    private static final Duration JOINING = Duration.ofSeconds(5);

    /** {@code entity-restart-backoff} of production: an actor that failed is started again after this long. */
    private static final Duration ENTITY_RESTART = Duration.ofSeconds(2);

    /** How long an operator's request waits for the cluster's actor ({@code ShardedClusters}). */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int COUNT = 2;

    private final AkkaRuntime runtime;
    private final VirtualTime time;
    private final RandomGenerator random;
    private final History history;
    private final ClusterName cluster;
    private final IntFunction<ClusterDependencies> dependenciesOf;
    private final Duration takeoverDelay;
    private final VirtualDatabase database;
    private final List<IntConsumer> exitListeners = new ArrayList<>();
    private final List<Integer> up = new ArrayList<>();
    private final TreeMap<Integer, Hosting> hosting = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private SiteMessenger.Clusters others = SiteMessenger.Clusters.NONE;

    /** One orchestrator's actor, from its start to its end. */
    private final class Hosting implements HostedCluster.Host {
        private final int number;
        private @Nullable ActorRef<ClusterActor.Message> shard;
        private @Nullable ActorRef<ClusterActor.Message> actor;
        private boolean over;

        Hosting(int number) {
            this.number = number;
        }

        @Override
        public void started(ActorRef<ClusterActor.Message> started) {
            actor = started;
            if (!over) {
                database.introduce(Adapter.toClassic(started), nameOf(number));
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (!over) {
                failures.add(nameOf(number) + ": " + cause);
                leave(this, "its actor failed: " + cause);
                time.after(ENTITY_RESTART, () -> {
                    if (up.contains(number)) {
                        host(number);
                    }
                });
            }
        }
    }

    /**
     * Orchestrators of the trial that has begun in {@code runtime}; none runs yet.
     *
     * @param dependenciesOf called with the number of an orchestrator each time it begins to host
     * @param takeoverDelay after a crash, until the other hosts the cluster
     */
    public Orchestrators(
            AkkaRuntime runtime,
            VirtualTime time,
            RandomSource randomSource,
            Calibration calibration,
            History history,
            ClusterName cluster,
            IntFunction<ClusterDependencies> dependenciesOf,
            Duration takeoverDelay) {
        this.runtime = runtime;
        this.time = time;
        this.random = randomSource.of("orchestrators");
        this.history = history;
        this.cluster = cluster;
        this.dependenciesOf = dependenciesOf;
        this.takeoverDelay = takeoverDelay;
        this.database = new VirtualDatabase(time, randomSource, calibration, history);
        runtime.use(PersistenceIds.of(cluster), database);
    }

    /**
     * Calls the listener with an orchestrator's number at the moment it dies, before any of its actors runs again, so
     * that none of their further messages gets out.
     */
    public void whenGone(IntConsumer listener) {
        exitListeners.add(listener);
    }

    /** The other clusters of the installation. Call it before {@link #start}. */
    public void reach(SiteMessenger.Clusters clusters) {
        others = clusters;
    }

    /** Both run; the first hosts the cluster. */
    public void start() {
        for (var number = 1; number <= COUNT; number++) {
            up.add(number);
        }
        host(1);
    }

    private void host(int number) {
        if (hosting.containsKey(number)) {
            return;
        }
        var next = new Hosting(number);
        hosting.put(number, next);
        history.note(new TraceEvent.OrchestratorStarted(nameOf(number)));
        var behavior = ClusterActor.create(
                cluster,
                PersistenceId.of(PersistenceIds.CLUSTER_ENTITY, cluster.value()),
                dependenciesOf.apply(number),
                others);
        next.shard = runtime.spawn(HostedCluster.create(behavior, next));
    }

    // Faults

    /** Kills the process that hosts the cluster; of two, the older. */
    public void crash() {
        eldestHost().ifPresent(number -> die(number, "crashed"));
    }

    /** Every process dies. */
    public void crashAll() {
        List.copyOf(up).forEach(number -> die(number, "crashed"));
    }

    /** Restarts those that are down, and one hosts the cluster at once. */
    public void restartAll() {
        back();
        takeOver();
    }

    /** Kills the process that persists the next event, after the commit and before it acts on the event. */
    public void crashAfterNextPersist() {
        database.afterNextCommit(client -> hosting.keySet().stream()
                .filter(number -> nameOf(number).equals(client))
                .findFirst()
                .ifPresent(number -> die(number, "crashed after it had persisted an event")));
    }

    /** Restarts those that are down, and cancels a pending crash. */
    public void back() {
        database.forgetHook();
        for (var number = 1; number <= COUNT; number++) {
            if (!up.contains(number)) {
                up.add(number);
                // A restart at the same address proves that the old process is dead, so the resolver does not wait.
                time.after(JOINING, this::takeOver);
            }
        }
    }

    /**
     * Makes both host the cluster, as in a split brain.
     *
     * @param on false: one of the two is downed, and starts again
     */
    public void splitBrain(boolean on) {
        if (on) {
            List.copyOf(up).forEach(this::host);
        } else if (hosting.size() > 1) {
            var loser = List.copyOf(hosting.keySet()).get(random.nextInt(hosting.size()));
            die(loser, "downed");
            up.add(loser);
        }
    }

    /** The next recovery finds a snapshot of an earlier state only. */
    public void staleSnapshot() {
        database.offerStaleSnapshot();
    }

    /** Returns the action that restores the present journal, which needs all orchestrators to be down. */
    public Runnable backUpJournal() {
        return database.backUp(PersistenceIds.of(cluster));
    }

    /** No call to the journal succeeds. */
    public void journalDown(boolean on) {
        database.beDown(on);
    }

    /** Adds a delay to every call to the journal; zero ends it. */
    public void journalSlow(Duration more) {
        database.beSlow(more);
    }

    /** With that probability a write is committed and reported as failed; 0 ends it. */
    public void journalAmbiguous(double probability) {
        database.beAmbiguous(probability);
    }

    private void die(int number, String why) {
        up.removeIf(other -> other == number);
        Optional.ofNullable(hosting.get(number)).ifPresent(dying -> leave(dying, why));
        if (hosting.isEmpty()) {
            time.after(takeoverDelay, this::takeOver);
        }
    }

    private void leave(Hosting leaving, String why) {
        leaving.over = true;
        hosting.remove(leaving.number);
        exitListeners.forEach(listener -> listener.accept(leaving.number));
        database.clientDied(nameOf(leaving.number));
        if (leaving.actor != null) {
            runtime.stop(leaving.actor);
        }
        if (leaving.shard != null) {
            runtime.stop(leaving.shard);
        }
        history.note(new TraceEvent.OrchestratorEnded(nameOf(leaving.number), why));
    }

    private void takeOver() {
        if (hosting.isEmpty() && !up.isEmpty()) {
            host(up.getFirst());
        }
    }

    // Operators

    /**
     * Sends a command to the cluster's actor. If no orchestrator hosts it or the actor dies, the command times out as
     * in the HTTP API, and a later answer is dropped.
     */
    public void execute(ClusterCommand command, Consumer<CommandAnswer> answered) {
        history.note(new TraceEvent.CommandGiven(command));
        var unanswered = time.after(
                TIMEOUT,
                () -> history.note(new TraceEvent.CommandAnswered(
                        command, false, "timed out after %d s, outcome unknown".formatted(TIMEOUT.toSeconds()))));
        shard().ifPresent(shard -> shard.tell(new ClusterActor.Execute(command, once(answer -> {
            if (unanswered.cancel()) {
                history.note(new TraceEvent.CommandAnswered(
                        command, answer instanceof CommandAnswer.Accepted, sentence(answer)));
                answered.accept(answer);
            }
        }))));
    }

    /** Asks the cluster's actor for its view; without an actor there is no answer. */
    public void view(Consumer<ClusterView> seen) {
        shard().ifPresent(shard -> shard.tell(new ClusterActor.GetView(once(seen))));
    }

    private <T> ActorRef<T> once(Consumer<T> listener) {
        Behavior<T> listening = Behaviors.receiveMessage(answer -> {
            listener.accept(answer);
            return Behaviors.stopped();
        });
        return runtime.spawn(listening);
    }

    private static String sentence(CommandAnswer answer) {
        return switch (answer) {
            case CommandAnswer.Accepted accepted ->
                "accepted, event " + accepted.sequence()
                        + accepted.warning().map("; %s"::formatted).orElse("");
            case CommandAnswer.Refused refused -> refused.refusal().sentence();
        };
    }

    private Optional<ActorRef<ClusterActor.Message>> shard() {
        return eldestHost().map(hosting::get).map(host -> host.shard);
    }

    // The real state, for checkers

    /** The orchestrator that hosts the cluster; of two, the older. */
    public Optional<Integer> eldestHost() {
        return up.stream().filter(hosting::containsKey).findFirst();
    }

    public JournalHead journalHead() {
        return database;
    }

    /** All events in the journal. */
    public List<JournalRow> journal() {
        return database.events(PersistenceIds.of(cluster));
    }

    /** The exceptions that ended the cluster's actor. Each is a real or a planted bug. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    private static String nameOf(int number) {
        return NetworkHost.ofOrchestrator(number).name();
    }
}
