package io.matriarch.etcd.move;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.move.EtcdTransition.Survey;
import io.matriarch.etcd.move.EtcdTransition.Verdict;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the etcd clients of one cluster in one process to the declared endpoints and credentials, once those lead to the cluster's keys. Until
 * then the clients keep what they have. It sends nothing while they have what is declared.
 */
public final class EtcdFollower implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdFollower.class);
    private static final Duration BACKOFF_STEP = Duration.ofMillis(100);
    private static final int MOST_STEPS = 50;
    private static final Duration START_DELAY = Duration.ofSeconds(5);
    private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

    /** An agent or an orchestrator. Its methods may block; after an exception they are called again. */
    public interface Owner {
        EtcdConnection declared();

        ClusterKeyspace keyspace();

        /** What was last given to {@link #store}, also by an earlier process. */
        Optional<EtcdConnection> stored();

        void store(EtcdConnection inUse);

        /** Connects the clients; they change over when the result is run. */
        Runnable connect(EtcdConnection next);

        /** Empty for an orchestrator. */
        Optional<InstanceId> instance();

        /** Why the clients do not have what is declared; empty once they do. */
        void report(Optional<String> obstacle);
    }

    private final Owner owner;
    private final Ticker ticker;
    private final Semaphore wakeups = new Semaphore(0);
    private volatile boolean closed;

    private @Nullable EtcdConnection inUse;
    private @Nullable EtcdTransition transition;
    /** Whether the cluster has ever been seen in an etcd. Before that, any declaration is followed. */
    private boolean bound;
    /** Set by {@link Verdict#OCCUPIED}, so that an outage of the etcd in use does not lead there. */
    private Optional<String> occupied = Optional.empty();

    public EtcdFollower(Owner owner, Ticker ticker) {
        this.owner = owner;
        this.ticker = ticker;
    }

    /** For clients that have {@code initial}. */
    public void start(EtcdConnection initial) {
        inUse = initial;
        start();
    }

    /** For clients that are not connected yet. */
    public void start() {
        Thread.ofVirtual().name("etcd-follower").start(this::run);
    }

    /** The declaration may have changed. Returns at once. */
    public void wake() {
        wakeups.release();
    }

    private void run() {
        try {
            if (inUse != null && inUse.equals(owner.declared())) {
                // Nothing is urgent, and a starting agent has to renew its lease first.
                var _ = wakeups.tryAcquire(START_DELAY.toMillis(), TimeUnit.MILLISECONDS);
            }
            while (!closed) {
                converge();
                if (!closed) {
                    wakeups.acquire();
                    wakeups.drainPermits();
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void converge() throws InterruptedException {
        var quiet = Deadline.in(REPORT_AFTER, ticker);
        var steps = 0;
        while (!closed) {
            Optional<String> obstacle;
            try {
                obstacle = attempt();
            } catch (RuntimeException failure) {
                obstacle = Optional.of("cannot apply the etcd settings: " + failure.getMessage());
            }
            if (obstacle.isEmpty() || quiet.hasPassed()) {
                owner.report(obstacle);
            }
            if (obstacle.isEmpty() && bound) {
                break;
            }
            steps = Math.min(steps + 1, MOST_STEPS);
            if (wakeups.tryAcquire(BACKOFF_STEP.toMillis() * steps, TimeUnit.MILLISECONDS)) {
                steps = 0;
            }
        }
        endTransition();
    }

    private Optional<String> attempt() {
        var stored = owner.stored();
        var before = inUse != null ? inUse : use(stored.orElseGet(owner::declared));
        var declared = owner.declared();
        bound = bound || stored.isPresent() || transition(before, declared).isActive();
        var obstacle = Optional.<String>empty();
        if (!before.equals(declared)) {
            if (bound) {
                obstacle = follow(transition(before, declared).survey(), declared);
            } else {
                use(declared);
            }
        }
        // Afterwards, so that a full disk delays nothing: the next process would come to the same result.
        var after = Objects.requireNonNull(inUse);
        if (bound && !stored.equals(Optional.of(after))) {
            owner.store(after);
        }
        return obstacle;
    }

    private Optional<String> follow(Survey survey, EtcdConnection declared) {
        switch (survey.verdict()) {
            case USABLE -> use(survey.verified());
            case PRESUMED -> {
                if (occupied.isPresent()) {
                    return occupied;
                }
                use(survey.verified());
            }
            case INVITED -> {
                occupied = Optional.empty();
                // Only the primary's agent knows that it can renew its lease there.
                if (owner.instance().filter(survey::isLedBy).isPresent()) {
                    use(survey.verified(), survey::move);
                }
            }
            case SEALED -> use(survey.verified(), survey::move);
            case OCCUPIED -> occupied = Optional.of(survey.obstacle());
            case VACANT, MIXED, MISSING, UNREACHABLE -> {}
        }
        return declared.equals(inUse) ? Optional.empty() : Optional.of(survey.obstacle());
    }

    private EtcdConnection use(EtcdConnection next) {
        if (!next.equals(inUse)) {
            use(next, () -> {});
        }
        return next;
    }

    private void use(EtcdConnection next, Runnable first) {
        var changeOver = owner.connect(next);
        first.run();
        changeOver.run();
        if (inUse != null) {
            LOG.info(
                    "{}: now using the declared credentials and the etcd endpoints {}",
                    owner.keyspace().keys().prefix(),
                    next);
        }
        inUse = next;
    }

    private EtcdTransition transition(EtcdConnection from, EtcdConnection to) {
        var keyspace = owner.keyspace();
        if (transition == null || !transition.isFor(from, to, keyspace)) {
            endTransition();
            transition = new EtcdTransition(from, to, keyspace, ticker);
        }
        return transition;
    }

    private void endTransition() {
        if (transition != null) {
            transition.close();
        }
        transition = null;
        occupied = Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
