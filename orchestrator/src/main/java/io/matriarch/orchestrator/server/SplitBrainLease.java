package io.matriarch.orchestrator.server;

import akka.actor.ExtendedActorSystem;
import akka.actor.setup.Setup;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.javadsl.Lease;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.EtcdLock;
import io.matriarch.etcd.lease.EtcdLock.Hold;
import io.matriarch.etcd.lease.EtcdLock.Outcome;
import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Akka's lease on an etcd key. The split-brain resolver acquires it when orchestrators are unreachable: the side that gets it
 * continues, and a side that does not, for whatever reason, downs itself.
 */
public final class SplitBrainLease extends Lease {

    private static final Logger LOG = LoggerFactory.getLogger(SplitBrainLease.class);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    /** What the lease needs and Akka's configuration cannot carry. */
    static final class Access extends Setup {
        private final EtcdLock lock;
        private final Supplier<Optional<String>> key;
        private final Ticker ticker;
        private final Pause pause;

        /** @param key empty until this orchestrator is a registered member */
        Access(EtcdLock lock, Supplier<Optional<String>> key, Ticker ticker, Pause pause) {
            this.lock = lock;
            this.key = key;
            this.ticker = ticker;
            this.pause = pause;
        }
    }

    private final LeaseSettings settings;
    private final Access access;
    private final Executor threads =
            task -> Thread.ofVirtual().name("split-brain-lease").start(task);
    private final AtomicReference<@Nullable Hold> held = new AtomicReference<>();

    /** Called by Akka, by reflection. */
    public SplitBrainLease(LeaseSettings settings, ExtendedActorSystem system) {
        this(settings, system.settings().setup().get(Access.class).orElseThrow());
    }

    SplitBrainLease(LeaseSettings settings, Access access) {
        this.settings = settings;
        this.access = access;
    }

    @Override
    public LeaseSettings getSettings() {
        return settings;
    }

    @Override
    public CompletionStage<Boolean> acquire() {
        return acquire(_ -> {});
    }

    @Override
    public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> lost) {
        return CompletableFuture.supplyAsync(() -> checkLease() || take(lost), threads);
    }

    private boolean take(Consumer<Optional<Throwable>> lost) {
        var outcome = access.key
                .get()
                .map(this::request)
                .orElseGet(() -> new Outcome.Denied("this orchestrator is not registered in the journal"));
        switch (outcome) {
            case Outcome.Held(var hold) -> {
                LOG.info("acquired the split-brain lease {}", hold.key());
                held.set(hold);
                threads.execute(() -> renew(hold, lost));
            }
            case Outcome.Denied(var reason) -> LOG.warn("cannot acquire the split-brain lease: {}", reason);
            case Outcome.Unknown(var reason) -> LOG.warn("cannot acquire the split-brain lease: {}", reason);
        }
        return outcome instanceof Outcome.Held;
    }

    private Outcome request(String key) {
        var timeouts = settings.timeoutSettings();
        var end = access.ticker.nanos() + timeouts.getOperationTimeout().toNanos();
        while (true) {
            var limit = Duration.ofNanos(Math.min(ATTEMPT.toNanos(), end - access.ticker.nanos()));
            var outcome = access.lock.acquire(key, settings.ownerName(), timeouts.getHeartbeatTimeout(), limit);
            if (!(outcome instanceof Outcome.Unknown) || !pause(RETRY) || access.ticker.nanos() - end >= 0) {
                return outcome;
            }
        }
    }

    /** Until it is released or lost. */
    private void renew(Hold first, Consumer<Optional<Throwable>> lost) {
        var hold = first;
        while (pause(settings.timeoutSettings().getHeartbeatInterval()) && hold.equals(held.get())) {
            var next = switch (access.lock.renew(hold, ATTEMPT)) {
                case Outcome.Held(var renewed) -> Optional.of(renewed);
                case Outcome.Unknown _ -> Optional.of(hold).filter(this::isValid);
                case Outcome.Denied _ -> Optional.<Hold>empty();
            };
            if (!held.compareAndSet(hold, next.orElse(null))) {
                return;
            }
            if (next.isEmpty()) {
                LOG.warn("lost the split-brain lease {}", hold.key());
                lost.accept(Optional.empty());
                return;
            }
            hold = next.get();
        }
    }

    @Override
    public CompletionStage<Boolean> release() {
        var hold = held.getAndSet(null);
        return CompletableFuture.supplyAsync(() -> hold == null || access.lock.release(hold, ATTEMPT), threads);
    }

    /** By the local clock, so that a process that was paused past the TTL does not rely on it. */
    @Override
    public boolean checkLease() {
        var hold = held.get();
        return hold != null && isValid(hold);
    }

    private boolean isValid(Hold hold) {
        return access.ticker.nanos() - hold.validUntilNanos() < 0;
    }

    /** Returns false when interrupted. */
    private boolean pause(Duration duration) {
        try {
            access.pause.pause(duration);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
