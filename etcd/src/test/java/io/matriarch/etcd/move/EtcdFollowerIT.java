package io.matriarch.etcd.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.client.EtcdFailure;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.etcd.move.EtcdTransition.Verdict;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two real etcds. Each test has a cluster of its own, whose primary holds the leader key in the first. */
final class EtcdFollowerIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Ticker TICKER = Ticker.system();
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final TestEtcd FIRST = TestEtcd.single();
    private static final TestEtcd SECOND = TestEtcd.single();
    private static final EtcdConnection OLD = new EtcdConnection(FIRST.endpoints(), EtcdAccess.OPEN);
    private static final EtcdConnection NEW = new EtcdConnection(SECOND.endpoints(), EtcdAccess.OPEN);

    private final ClusterName cluster = new ClusterName("pg" + CLUSTERS.incrementAndGet());
    private final ClusterKeyspace keyspace = ClusterKeyspace.of(cluster, ClusterSettings.defaults());
    private final List<AutoCloseable> open = new ArrayList<>();
    private final Agent primary = new Agent(1, OLD);
    private final LeaseHandle held = ((Acquisition.Taken) primary.acquire(5)).lease();

    @AfterEach
    void closeClients() throws Exception {
        for (var client : open) {
            client.close();
        }
    }

    @AfterAll
    static void stopEtcds() {
        FIRST.close();
        SECOND.close();
    }

    @Test
    void aPrimaryKeepsItsLeaseThereAndBackAndNobodyElseGetsAKey() {
        FIRST.ctl("put", keyspace.keys().ahead(), "lagging");
        var away = new Agent(2, OLD);
        var added = new Agent(3, NEW);
        survey(OLD, NEW).invite(new RandomIds().next());
        assertThat(added.acquire(6)).asString().contains("has not moved to this etcd yet");

        primary.follow(NEW);

        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Renewed.class);
        assertThat(SECOND.ctl("get", keyspace.keys().ahead())).contains("lagging");
        assertThat(added.acquire(6)).isInstanceOf(Acquisition.HeldBy.class);
        FIRST.ctl("del", keyspace.keys().leader());
        assertThat(away.acquire(6)).asString().contains("has moved to the etcd at " + NEW);
        away.follow(NEW);

        SECOND.ctl("del", keyspace.keys().ahead());
        survey(NEW, OLD).invite(new RandomIds().next());
        primary.follow(OLD);

        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Renewed.class);
        assertThat(FIRST.ctl("get", keyspace.keys().ahead())).isBlank();
    }

    @Test
    void aStandbyFinishesTheMoveOfAPrimaryThatStoppedAfterTheSeal() {
        survey(OLD, NEW).invite(new RandomIds().next());
        survey(OLD, NEW).seal();
        try (var cancelled = new EtcdTransition(OLD, OLD, keyspace, TICKER)) {
            assertThat(cancelled.sealedFor()).contains(NEW.toString());
            assertThatThrownBy(cancelled::cancel).hasMessageContaining("no longer has the cluster");
        }
        var late = survey(OLD, NEW);
        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Unknown.class);
        var standby = new Agent(2, OLD);

        standby.follow(NEW);

        assertThat(standby.acquire(6)).isInstanceOf(Acquisition.HeldBy.class);
        standby.lease.release(held, LIMIT);
        assertThat(standby.acquire(4)).isInstanceOf(Acquisition.StaleEpoch.class);
        assertThat(standby.acquire(6)).isInstanceOf(Acquisition.Taken.class);
        late.move();
        assertThat(SECOND.ctl("get", keyspace.keys().epoch())).contains("6 " + cluster.instance(2));
        primary.follow(NEW);
        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Lost.class);
    }

    @Test
    void anAgentThatMissedTheCancelCannotSealAndANewMoveWorks() {
        survey(OLD, NEW).invite(new RandomIds().next());
        var late = survey(OLD, NEW);
        try (var staying = new EtcdTransition(OLD, OLD, keyspace, TICKER)) {
            staying.cancel();
        }

        assertThatThrownBy(late::move).isInstanceOf(EtcdFailure.class);
        assertThat(survey(OLD, NEW).verdict()).isEqualTo(Verdict.VACANT);
        survey(OLD, NEW).invite(new RandomIds().next());
        assertThatThrownBy(late::move).isInstanceOf(EtcdFailure.class);
        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Renewed.class);

        primary.follow(NEW);
        assertThat(SECOND.ctl("get", keyspace.move())).isBlank();
    }

    @Test
    void wrongEndpointsAreToldApartAndNotUsed() {
        var silent = "http://127.0.0.1:" + FreePort.on(List.of("127.0.0.1")).orElseThrow();
        assertThat(survey(OLD, at(silent)).verdict()).isEqualTo(Verdict.UNREACHABLE);
        assertThat(survey(OLD, at(silent, OLD.toString())).verified()).isEqualTo(OLD);
        assertThat(survey(OLD, at(OLD.toString(), NEW.toString())).verdict()).isEqualTo(Verdict.MIXED);
        assertThat(survey(OLD, at(OLD.toString().replace("127.0.0.1", "localhost")))
                        .verdict())
                .isEqualTo(Verdict.USABLE);
        assertThat(survey(at(silent), OLD).verdict()).isEqualTo(Verdict.PRESUMED);
        assertThat(survey(at(silent), NEW).verdict()).isEqualTo(Verdict.MISSING);

        primary.declare(NEW);
        Eventually.within(LIMIT, () -> primary.reported.isPresent());

        assertThat(primary.reported.orElseThrow()).contains("--move-etcd");
        assertThat(primary.lease.renew(held, LIMIT)).isInstanceOf(Renewal.Renewed.class);
        assertThat(SECOND.ctl("get", "--prefix", keyspace.keys().prefix())).isBlank();
        new Agent(2, NEW).acquire(1);
        assertThat(survey(OLD, NEW).verdict()).isEqualTo(Verdict.OCCUPIED);
    }

    private static EtcdConnection at(String... urls) {
        return new EtcdConnection(List.of(urls), EtcdAccess.OPEN);
    }

    private EtcdTransition.Survey survey(EtcdConnection from, EtcdConnection to) {
        var transition = new EtcdTransition(from, to, keyspace, TICKER);
        open.add(transition);
        return transition.survey();
    }

    private final class Agent implements EtcdFollower.Owner {
        private final InstanceId self;
        private final EtcdLeaderLease lease;
        private final EtcdFollower follower = new EtcdFollower(this, TICKER);
        private volatile EtcdConnection declared;
        private volatile EtcdConnection stored;
        private volatile Optional<String> reported = Optional.empty();

        Agent(int seq, EtcdConnection etcd) {
            self = cluster.instance(seq);
            declared = etcd;
            stored = etcd;
            lease = new EtcdLeaderLease(etcd.endpoints(), "/pg/", self, TICKER);
            open.addAll(List.of(follower, lease));
            follower.start(etcd);
        }

        Acquisition acquire(long epoch) {
            return lease.acquire(new Epoch(epoch), Claim.PLAIN, LIMIT, LIMIT);
        }

        void declare(EtcdConnection next) {
            declared = next;
            follower.wake();
        }

        void follow(EtcdConnection next) {
            declare(next);
            Eventually.within(LIMIT, () -> stored.equals(next));
        }

        @Override
        public EtcdConnection declared() {
            return declared;
        }

        @Override
        public ClusterKeyspace keyspace() {
            return keyspace;
        }

        @Override
        public Optional<EtcdConnection> stored() {
            return Optional.of(stored);
        }

        @Override
        public void store(EtcdConnection inUse) {
            stored = inUse;
        }

        @Override
        public Runnable connect(EtcdConnection next) {
            return lease.connect(next);
        }

        @Override
        public Optional<InstanceId> instance() {
            return Optional.of(self);
        }

        @Override
        public void report(Optional<String> obstacle) {
            reported = obstacle;
        }
    }
}
