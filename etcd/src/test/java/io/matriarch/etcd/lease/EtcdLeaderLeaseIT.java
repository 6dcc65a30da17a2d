package io.matriarch.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.LostAnswers;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(120)
@ExtendWith(EtcdClientLoaded.class)
class EtcdLeaderLeaseIT {

    /** Outlasts a test, however long etcdctl takes to start. */
    private static final Duration TTL = Duration.ofHours(1);

    private static final Duration EXPIRING = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration RECOVERY = Duration.ofMillis(1_500);

    private final TestEtcd etcd = TestEtcd.single();
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(etcd));
    private final LeaderLease one = lease(etcd, "pg-test-1");
    private final LeaderLease two = lease(etcd, "pg-test-2");

    @AfterEach
    void close() throws Exception {
        for (var resource : opened.reversed()) {
            resource.close();
        }
    }

    @Test
    void takesTheKeyForAnEpochAndKeepsIt() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));

        assertThat(etcd.ctl("get", "/pg/pg-test/leader", "--print-value-only")).isEqualTo("pg-test-1");
        assertThat(etcd.ctl("get", "/pg/pg-test/epoch", "--print-value-only")).isEqualTo("1 pg-test-1");
        assertThat(one.renew(held, PATIENCE)).isEqualTo(new Renewal.Renewed(TTL));
        assertThat(two.acquire(new Epoch(2), TTL, PATIENCE)).isEqualTo(new Acquisition.HeldBy("pg-test-1"));
    }

    @Test
    void patronisKeysHaveAMembersNameAndOthersReadItsId() {
        var standby = InstanceId.parse("pg-test-2");
        one.configure(new MemberNames(new TreeMap<>(Map.of(InstanceId.parse("pg-test-1"), "a", standby, "b")))
                .declaredIn(ClusterSettings.defaults()));
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        var standbys = StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(standby)));
        one.recordStandbys(held, standbys, 0, PATIENCE);

        assertThat(one.publish(leading("pg-test-1", held, "7"), PATIENCE)).isTrue();
        var keys = two.readPublished(List.of("leader", "members/a", "sync"), PATIENCE)
                .orElseThrow();
        assertThat(keys).containsEntry("leader", "a").containsKey("members/a");
        assertThat(keys.get("sync")).contains("\"leader\":\"a\"", "\"sync_standby\":\"b\"");
        assertThat(StandbyKey.parse(keys.getOrDefault("sync", ""))).contains(standbys);
        assertThat(one.affirm(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
        assertThat(two.acquire(new Epoch(2), TTL, PATIENCE)).isEqualTo(new Acquisition.HeldBy("pg-test-1"));
    }

    @Test
    void keepsTheKeyByRenewingAndLosesItByNotRenewing() {
        var held = taken(one.acquire(new Epoch(1), EXPIRING, PATIENCE));
        var renewed = 0;
        for (var start = System.nanoTime();
                System.nanoTime() - start < EXPIRING.plusSeconds(2).toNanos();
                renewed++) {
            assertThat(one.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        assertThat(renewed).isGreaterThan(10);

        Eventually.within(
                EXPIRING.plus(TestEtcd.EXPIRY_DELAY),
                () -> two.acquire(new Epoch(2), TTL, PATIENCE) instanceof Acquisition.Taken);
        assertThat(one.renew(held, PATIENCE)).isInstanceOf(Renewal.Lost.class);
        assertThat(one.resume(held, PATIENCE)).isInstanceOf(Renewal.Lost.class);
    }

    @Test
    void ofManyContendersExactlyOneTakesAnEpoch() throws Exception {
        for (var round = 1; round <= 10; round++) {
            var epoch = new Epoch(round);
            var barrier = new CyclicBarrier(2);
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var racers = new ArrayList<Future<Acquisition>>();
                for (var contender : List.of(one, two)) {
                    Callable<Acquisition> race = () -> {
                        barrier.await();
                        return contender.acquire(epoch, TTL, PATIENCE);
                    };
                    racers.add(threads.submit(race));
                }
                var outcomes = List.of(racers.get(0).get(), racers.get(1).get());

                assertThat(outcomes)
                        .filteredOn(Acquisition.Taken.class::isInstance)
                        .hasSize(1);
                assertThat(outcomes)
                        .filteredOn(o -> o instanceof Acquisition.HeldBy || o instanceof Acquisition.StaleEpoch)
                        .hasSize(1);
                var winner = outcomes.get(0) instanceof Acquisition.Taken ? 0 : 1;
                assertThat((winner == 0 ? one : two).release(taken(outcomes.get(winner)), PATIENCE))
                        .isEqualTo(new Release.Released());
            }
        }
        assertThat(leases()).isZero();
    }

    @Test
    void refusesAStaleEpoch() {
        var held = taken(one.acquire(new Epoch(5), TTL, PATIENCE));
        one.release(held, PATIENCE);

        assertThat(two.acquire(new Epoch(4), TTL, PATIENCE)).isEqualTo(new Acquisition.StaleEpoch(new Epoch(5)));
        assertThat(two.acquire(new Epoch(5), TTL, PATIENCE)).isEqualTo(new Acquisition.StaleEpoch(new Epoch(5)));
        assertThat(one.acquire(new Epoch(5), TTL, PATIENCE)).isInstanceOf(Acquisition.Taken.class);
    }

    @Test
    void aReleasedKeyIsFreeAtOnce() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));

        assertThat(one.release(held, PATIENCE)).isEqualTo(new Release.Released());

        assertThat(one.release(held, PATIENCE)).isEqualTo(new Release.Released());
        assertThat(two.acquire(new Epoch(2), TTL, PATIENCE)).isInstanceOf(Acquisition.Taken.class);
    }

    @Test
    void aLateReleaseDoesNotTouchTheNextLeadersKey() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        one.release(held, PATIENCE);
        var next = taken(two.acquire(new Epoch(2), TTL, PATIENCE));

        one.release(held, PATIENCE);

        assertThat(two.renew(next, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void whatAPersonDeletesIsPutBackAtTheNextRenewalAndWhatHeRewritesCounts() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        etcd.ctl("del", "/pg/pg-test/leader");
        assertThat(one.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
        assertThat(two.acquire(new Epoch(2), TTL, PATIENCE)).isEqualTo(new Acquisition.HeldBy("pg-test-1"));

        etcd.ctl("put", "/pg/pg-test/epoch", "3 pg-test-2");
        assertThat(one.renew(held, PATIENCE)).isEqualTo(new Renewal.Lost("epoch 3 was acquired by pg-test-2"));
        etcd.ctl("del", "/pg/pg-test/leader");
        assertThat(one.renew(held, PATIENCE)).isEqualTo(new Renewal.Lost("the leader key no longer exists"));
    }

    @Test
    void aRestartedAgentResumesWhatItHeld() {
        var held = taken(one.acquire(new Epoch(3), TTL, PATIENCE));
        var restarted = lease(etcd, "pg-test-1");

        assertThat(restarted.resume(held, PATIENCE)).isEqualTo(new Renewal.Renewed(TTL));
    }

    @Test
    void aKeyLeftByAnEarlierLifeIsTakenOverAndItsLeaseEnded() {
        var earlier = taken(one.acquire(new Epoch(3), TTL, PATIENCE));
        var restarted = lease(etcd, "pg-test-1");

        var held = taken(restarted.acquire(new Epoch(4), TTL, PATIENCE));

        assertThat(leases()).isEqualTo(1);
        assertThat(one.renew(earlier, PATIENCE)).isInstanceOf(Renewal.Lost.class);
        assertThat(restarted.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
    }

    @Test
    void aFrozenEtcdIsUnknownInTimeAndAnswersAgainOnceThawed() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        etcd.freeze();

        assertThat(timed(PATIENCE, () -> one.renew(held, PATIENCE))).isInstanceOf(Renewal.Unknown.class);
        assertThat(timed(PATIENCE, () -> one.renew(held, PATIENCE))).isInstanceOf(Renewal.Unknown.class);
        assertThat(timed(PATIENCE, () -> two.acquire(new Epoch(2), TTL, PATIENCE)))
                .isInstanceOf(Acquisition.Unknown.class);
        assertThat(timed(PATIENCE, () -> one.publish(member("{}"), PATIENCE))).isFalse();

        etcd.thaw();
        Eventually.within(RECOVERY, () -> one.renew(held, PATIENCE) instanceof Renewal.Renewed);
    }

    @Test
    void aRestartedEtcdStillHasTheKeyAndAnswersAgain() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        etcd.kill();
        assertThat(timed(PATIENCE, () -> one.renew(held, PATIENCE))).isInstanceOf(Renewal.Unknown.class);

        etcd.start();
        Eventually.within(RECOVERY, () -> one.renew(held, PATIENCE) instanceof Renewal.Renewed);
    }

    @Test
    void anAcquireWhoseAnswerWasLostIsUnknownAndTheNextTakesItOver() {
        var lost = new LostAnswers();
        var lease = lease(List.of(lost), etcd.endpoints().getFirst());
        lost.loseNextWrite();

        assertThat(lease.acquire(new Epoch(1), TTL, PATIENCE)).isInstanceOf(Acquisition.Unknown.class);
        assertThat(etcd.ctl("get", "/pg/pg-test/leader", "--print-value-only")).isEqualTo("pg-test-1");
        assertThat(two.acquire(new Epoch(2), TTL, PATIENCE)).isEqualTo(new Acquisition.HeldBy("pg-test-1"));

        var held = taken(lease.acquire(new Epoch(1), TTL, PATIENCE));
        assertThat(lease.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
        assertThat(leases()).as("the lease of the lost acquire is ended").isEqualTo(1);
    }

    @Test
    void anAcquireWhoseAnswerWasLostIsRecognizedAtTheNextMember() {
        var lost = new LostAnswers();
        var endpoint = etcd.endpoints().getFirst();
        var lease = lease(List.of(lost), endpoint, endpoint);
        lost.loseNextWrite();

        var held = taken(lease.acquire(new Epoch(1), TTL, PATIENCE));

        assertThat(lease.renew(held, PATIENCE)).isInstanceOf(Renewal.Renewed.class);
        assertThat(leases()).isEqualTo(1);
    }

    @Test
    void whoNeverHeardThatItWonLosesTheKeyWithItsLease() {
        var lost = new LostAnswers();
        var lease = lease(List.of(lost), etcd.endpoints().getFirst());
        lost.loseNextWrite();
        lease.acquire(new Epoch(1), EXPIRING, PATIENCE);

        Eventually.within(
                EXPIRING.plus(TestEtcd.EXPIRY_DELAY),
                () -> two.acquire(new Epoch(2), TTL, PATIENCE) instanceof Acquisition.Taken);

        assertThat(lease.acquire(new Epoch(1), TTL, PATIENCE)).isEqualTo(new Acquisition.StaleEpoch(new Epoch(2)));
    }

    @Test
    void theMembersKeyIsShownKeptRewrittenAndRestored() {
        assertThat(one.publish(member("{\"state\":\"starting\"}"), PATIENCE)).isTrue();
        assertThat(one.publish(member("{\"state\":\"running\"}"), PATIENCE)).isTrue();
        assertThat(shown()).isEqualTo("{\"state\":\"running\"}");
        etcd.ctl("del", "/pg/pg-test/members/pg-test-1");

        assertThat(one.publish(member("{\"state\":\"running\"}"), PATIENCE)).isTrue();

        assertThat(shown()).isEqualTo("{\"state\":\"running\"}");
        assertThat(leases()).isEqualTo(1);
    }

    @Test
    void theMembersKeyExpiresAndIsPublishedAgain() {
        var expiring = new Publication(
                InstanceId.parse("pg-test-1"), "{\"state\":\"running\"}", EXPIRING, Optional.empty(), new TreeMap<>());
        assertThat(one.publish(expiring, PATIENCE)).isTrue();
        Eventually.within(EXPIRING.plus(TestEtcd.EXPIRY_DELAY), () -> shown().isEmpty());
        assertThat(one.publish(member("{\"state\":\"running\"}"), PATIENCE)).isTrue();
        assertThat(shown()).isEqualTo("{\"state\":\"running\"}");
    }

    @Test
    void aMembersKeyThatIsUnchangedIsNotWrittenAgain() {
        one.publish(member("{}"), PATIENCE);
        var revision = revision();

        for (var i = 0; i < 5; i++) {
            assertThat(one.publish(member("{}"), PATIENCE)).isTrue();
        }

        assertThat(revision()).isEqualTo(revision);
    }

    @Test
    void theClustersKeysAreWrittenByTheLeaderOnly() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        assertThat(one.publish(leading("pg-test-1", held, "7"), PATIENCE)).isTrue();
        assertThat(etcd.ctl("get", "/pg/pg-test/initialize", "--print-value-only"))
                .isEqualTo("7");
        one.release(held, PATIENCE);
        taken(two.acquire(new Epoch(2), TTL, PATIENCE));

        assertThat(one.publish(leading("pg-test-1", held, "8"), PATIENCE)).isFalse();

        assertThat(etcd.ctl("get", "/pg/pg-test/initialize", "--print-value-only"))
                .isEqualTo("7");
    }

    @Test
    void renewsAndRecordsWhenEveryMemberTakesOverASecond() {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        var delay = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                var end = Deadline.after(1100, TimeUnit.MILLISECONDS)
                        .minimum(Objects.requireNonNull(options.getDeadline()));
                while (method.getType() == MethodDescriptor.MethodType.UNARY && !end.isExpired()) {
                    LockSupport.parkNanos(end.timeRemaining(TimeUnit.NANOSECONDS));
                }
                return next.newCall(method, options);
            }
        };
        var channels = new EtcdChannels(
                Collections.nCopies(3, etcd.endpoints().getFirst()), new EtcdAdmission(EtcdAccess.OPEN), delay);
        var slow = remember(new EtcdLeaderLease(channels, "/pg/", InstanceId.parse("pg-test-1"), Ticker.system()));

        assertThat(slow.renew(held, PATIENCE)).isEqualTo(new Renewal.Renewed(TTL));
        // A record is a read and a write, so it needs more time than a renewal. A third of this is still too short.
        assertThat(slow.recordLag(held, true, Duration.ofMillis(3200))).isTrue();
    }

    @Test
    void aRenewalSkipsSilentMembersQuickly() throws IOException {
        var held = taken(one.acquire(new Epoch(1), TTL, PATIENCE));
        try (var silent = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            var dead = "http://127.0.0.1:" + silent.getLocalPort();
            var lease = lease(List.of(), dead, dead, etcd.endpoints().getFirst());

            assertThat(timed(PATIENCE.dividedBy(4), () -> lease.renew(held, PATIENCE)))
                    .isEqualTo(new Renewal.Renewed(TTL));
        }
    }

    @Test
    void oneMemberOfThreeMayFreezeWhicheverItIs() {
        try (var three = TestEtcd.ofThree()) {
            var lease = lease(three, "pg-test-1");
            var held = taken(lease.acquire(new Epoch(1), TTL, PATIENCE));
            for (var member = 0; member < three.size(); member++) {
                three.freeze(member);
                // It may have been etcd's leader: then the others elect another first, in a second or two.
                Eventually.within(Duration.ofSeconds(8), () -> {
                    var renewal = lease.renew(held, PATIENCE);
                    assertThat(renewal).isNotInstanceOf(Renewal.Lost.class);
                    return renewal instanceof Renewal.Renewed;
                });
                three.thaw(member);
            }
        }
    }

    private LeaderLease lease(TestEtcd at, String instance) {
        return remember(new EtcdLeaderLease(at.endpoints(), "/pg/", InstanceId.parse(instance), Ticker.system()));
    }

    private LeaderLease lease(List<LostAnswers> lost, String... endpoints) {
        var channels = new EtcdChannels(
                List.of(endpoints), new EtcdAdmission(EtcdAccess.OPEN), lost.toArray(LostAnswers[]::new));
        return remember(new EtcdLeaderLease(channels, "/pg/", InstanceId.parse("pg-test-1"), Ticker.system()));
    }

    private LeaderLease remember(LeaderLease lease) {
        opened.add(lease);
        return lease;
    }

    private static LeaseHandle taken(Acquisition acquisition) {
        assertThat(acquisition).isInstanceOf(Acquisition.Taken.class);
        return ((Acquisition.Taken) acquisition).lease();
    }

    private static Publication member(String json) {
        return new Publication(InstanceId.parse("pg-test-1"), json, TTL, Optional.empty(), new TreeMap<>());
    }

    private static Publication leading(String instance, LeaseHandle lease, String systemIdentifier) {
        var keys = new TreeMap<String, String>();
        keys.put("initialize", systemIdentifier);
        return new Publication(InstanceId.parse(instance), "{}", TTL, Optional.of(lease), keys);
    }

    private String shown() {
        return etcd.ctl("get", "/pg/pg-test/members/pg-test-1", "--print-value-only");
    }

    private int leases() {
        return (int) etcd.ctl("lease", "list")
                .lines()
                .filter(line -> line.matches("[0-9a-f]{16}"))
                .count();
    }

    private String revision() {
        return etcd.ctl("get", "/none", "--write-out=json").replaceAll(".*\"revision\":([0-9]+).*", "$1");
    }

    /** The outcome of a call, which must come within {@code limit} and the time a busy machine takes to say so. */
    private static <T> T timed(Duration limit, Supplier<T> call) {
        var start = System.nanoTime();
        var outcome = call.get();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(limit.plusMillis(500));
        return outcome;
    }
}
