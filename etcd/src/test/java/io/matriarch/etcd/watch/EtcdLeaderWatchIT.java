package io.matriarch.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.lease.EtcdClientLoaded;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(120)
@ExtendWith(EtcdClientLoaded.class)
class EtcdLeaderWatchIT {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");

    /** Outlasts a test, however long etcdctl takes to start. */
    private static final Duration TTL = Duration.ofHours(1);

    private static final Duration EXPIRING = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration BY_POLL = Duration.ofMillis(2_500);

    private final TestEtcd etcd = TestEtcd.single();
    private final EtcdLeaderLease lease =
            new EtcdLeaderLease(etcd.endpoints(), "/pg/", InstanceId.parse("pg-test-1"), Ticker.system());
    private volatile Ticker clock = Ticker.system();
    private final LeaderWatch watch = new EtcdLeaderWatch(new EtcdChoice(etcd.endpoints()), () -> clock.nanos());
    private final AtomicReference<LeaderKey> told = new AtomicReference<>(new LeaderKey.Unknown("nothing yet"));
    private final AtomicInteger times = new AtomicInteger();

    @AfterEach
    void close() {
        watch.close();
        lease.close();
        etcd.close();
    }

    @Test
    void tellsOfEveryChangeAtOnce() {
        watching();
        Eventually.within(BY_POLL, () -> absent(0));
        stopPolling();

        var held = take(1);
        awaitWithoutPoll(() -> heldFor(1));
        lease.release(held, PATIENCE);
        awaitWithoutPoll(() -> absent(1));
        take(2);
        awaitWithoutPoll(() -> heldFor(2));
    }

    @Test
    void replicationLagIsRecordedOnlyUnderTheLeaderKeyAndOutlivesIt() {
        watching();
        var held = take(1);

        assertThat(lease.recordLag(held, true, PATIENCE)).isTrue();
        assertThat(lease.recordLag(held, false, PATIENCE)).isTrue();
        assertThat(etcd.ctl("get", "/pg/pg-test/ahead", "--print-value-only")).isBlank();
        assertThat(lease.recordLag(held, true, PATIENCE)).isTrue();
        lease.release(held, PATIENCE);

        assertThat(lease.recordLag(held, false, PATIENCE)).isFalse();
        Eventually.within(
                BY_POLL,
                () -> told.get() instanceof LeaderKey.Absent gone
                        && gone.ahead().equals(Optional.of("pg-test-1")));
    }

    @Test
    void tellsOfAnExpirySoonAfterTheLeaseHasRunOut() {
        watching();
        Eventually.within(BY_POLL, () -> absent(0));
        stopPolling();
        assertThat(lease.acquire(new Epoch(1), EXPIRING, PATIENCE)).isInstanceOf(Acquisition.Taken.class);
        awaitWithoutPoll(() -> heldFor(1));

        // When etcd ends the lease is its own affair; that is told at once.
        Eventually.within(
                EXPIRING.plus(TestEtcd.EXPIRY_DELAY),
                () -> etcd.ctl("get", "/pg/pg-test/leader", "--print-value-only")
                        .isEmpty());
        awaitWithoutPoll(() -> absent(1));
    }

    @Test
    void tellsSomethingAtLeastEveryPollAndAtOnceWhenAsked() {
        var subscription = watching();
        Eventually.within(BY_POLL, () -> absent(0));
        var before = times.get();

        Eventually.within(Duration.ofMillis(1_500), () -> times.get() > before);
        stopPolling();
        var asked = times.get();
        subscription.refresh();
        awaitWithoutPoll(() -> times.get() > asked);
    }

    @Test
    void saysUnknownWhenEtcdIsFrozenAndGoesOnOnceThawed() {
        watching();
        var held = take(1);
        Eventually.within(BY_POLL, () -> heldFor(1));
        etcd.freeze();

        Eventually.within(Duration.ofMillis(3_500), () -> told.get() instanceof LeaderKey.Unknown);

        etcd.thaw();
        Eventually.within(BY_POLL, () -> !(told.get() instanceof LeaderKey.Unknown));
        lease.release(held, PATIENCE);
        Eventually.within(BY_POLL, () -> absent(1));
        stopPolling();
        take(2);
        awaitWithoutPoll(() -> heldFor(2));
    }

    @Test
    void survivesARestartOfEtcd() {
        watching();
        lease.release(take(1), PATIENCE);
        Eventually.within(BY_POLL, () -> absent(1));
        etcd.kill();
        Eventually.within(Duration.ofMillis(3_500), () -> told.get() instanceof LeaderKey.Unknown);

        etcd.start();
        Eventually.within(BY_POLL, () -> absent(1));
        take(2);
        Eventually.within(BY_POLL, () -> heldFor(2));
        stopPolling();
        take(3);
        awaitWithoutPoll(() -> heldFor(3));
    }

    @Test
    void survivesACompaction() {
        watching();
        Eventually.within(BY_POLL, () -> absent(0));
        stopPolling();
        var held = take(1);
        awaitWithoutPoll(() -> heldFor(1));
        etcd.ctl("put", "/other", "x");
        etcd.ctl("compact", etcd.ctl("get", "/none", "--write-out=json").replaceAll(".*\"revision\":([0-9]+).*", "$1"));

        lease.release(held, PATIENCE);
        awaitWithoutPoll(() -> absent(1));
    }

    @Test
    void oneClusterIsNotToldOfAnother() {
        watching();
        Eventually.within(BY_POLL, () -> absent(0));
        stopPolling();
        etcd.ctl("put", "/pg/pg-test-2/leader", "pg-test-2-1");
        etcd.ctl("put", "/pg/pg-test/leaders", "x");

        take(1);
        awaitWithoutPoll(() -> heldFor(1));
    }

    @Test
    void eachOfMoreClustersThanFitOneTransactionIsToldItsOwnKey() {
        var keys = new ConcurrentHashMap<Integer, LeaderKey>();
        for (var i = 0; i < 60; i++) {
            var number = i;
            watch.watch(new ClusterName("pg-" + i + "x"), "/pg/", List.of(), key -> keys.put(number, key));
        }
        Eventually.within(
                BY_POLL,
                () -> keys.size() == 60 && keys.values().stream().allMatch(LeaderKey.Absent.class::isInstance));

        stopPolling();
        for (var number : List.of(0, 13, 59)) {
            var instance = "pg-" + number + "x-1";
            lease.forInstance("/pg/", InstanceId.parse(instance))
                    .acquire(new Epoch(1), Duration.ofMinutes(1), PATIENCE);
            awaitWithoutPoll(() -> keys.get(number) instanceof LeaderKey.Held held
                    && held.holder().equals(instance));
        }
        assertThat(keys.values()).filteredOn(LeaderKey.Absent.class::isInstance).hasSize(57);
    }

    @Test
    void aListenerThatFailsIsToldAgain() {
        var calls = new AtomicInteger();
        watch.watch(CLUSTER, "/pg/", List.of(), key -> {
            calls.incrementAndGet();
            throw new IllegalStateException("as this test wants");
        });

        Eventually.within(Duration.ofSeconds(4), () -> calls.get() > 2);
    }

    @Test
    void aClosedWatchIsSilent() {
        var subscription = watching();
        Eventually.within(BY_POLL, () -> absent(0));
        subscription.close();
        var other = new AtomicInteger();
        watch.watch(CLUSTER, "/pg/", List.of(), key -> other.incrementAndGet());
        take(1);
        Eventually.within(Duration.ofSeconds(4), () -> other.get() > 2);

        assertThat(absent(0)).isTrue();
    }

    @Test
    void oneFrozenMemberOfThreeDoesNotSilenceIt() {
        try (var three = TestEtcd.ofThree();
                var wide = new EtcdLeaderWatch(new EtcdChoice(three.endpoints()), Ticker.system());
                var wideLease = new EtcdLeaderLease(
                        three.endpoints().reversed(), "/pg/", InstanceId.parse("pg-test-1"), Ticker.system())) {
            wide.watch(CLUSTER, "/pg/", List.of(), told::set);
            Eventually.within(BY_POLL, () -> absent(0));
            three.freeze(0);
            // Member 0 may have been etcd's leader: the others need a second or two to elect another.
            Eventually.within(
                    Duration.ofSeconds(8),
                    () -> wideLease.acquire(new Epoch(1), TTL, PATIENCE) instanceof Acquisition.Taken);
            Eventually.within(BY_POLL, () -> heldFor(1));
            three.thaw();
        }
    }

    /** Stops the watch's clock, so that no further poll becomes due. */
    private void stopPolling() {
        var now = System.nanoTime();
        clock = () -> now;
    }

    /** After {@link #stopPolling}, only an event from etcd or a refresh can make this true. */
    private static void awaitWithoutPoll(BooleanSupplier condition) {
        Eventually.within(Duration.ofSeconds(30), condition);
    }

    private LeaderWatch.Subscription watching() {
        return watch.watch(CLUSTER, "/pg/", List.of(), key -> {
            told.set(key);
            times.incrementAndGet();
        });
    }

    private LeaseHandle take(long epoch) {
        var acquisition = lease.acquire(new Epoch(epoch), TTL, PATIENCE);
        assertThat(acquisition).isInstanceOf(Acquisition.Taken.class);
        return ((Acquisition.Taken) acquisition).lease();
    }

    private boolean heldFor(long epoch) {
        return told.get() instanceof LeaderKey.Held(var holder, var recorded, var revision, var standbys, var _, var _)
                && holder.equals("pg-test-1")
                && recorded.equals(new Epoch(epoch));
    }

    private boolean absent(long epoch) {
        return told.get() instanceof LeaderKey.Absent(var recorded, var revision, var standbys, var _, var _, var _)
                && recorded.equals(new Epoch(epoch));
    }
}
