package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.coordination.lease.LeaseSettings;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.lease.EtcdLock;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SplitBrainLeaseIT {

    private final TestEtcd etcd = TestEtcd.single();
    private final EtcdLock lock = new EtcdLock(etcd.endpoints(), new EtcdAdmission(EtcdAccess.OPEN), Ticker.system());

    @AfterAll
    void stop() {
        lock.close();
        etcd.close();
    }

    @Test
    void hasOneHolderUntilItIsReleased() {
        var first = lease("/one", "a", Ticker.system());
        var second = lease("/one", "b", Ticker.system());
        assertThat(result(first.acquire())).isTrue();
        assertThat(result(first.acquire())).isTrue();
        assertThat(result(second.acquire())).isFalse();
        assertThat(second.checkLease()).isFalse();

        assertThat(result(first.release())).isTrue();
        assertThat(first.checkLease()).isFalse();
        assertThat(result(second.acquire())).isTrue();
        assertThat(result(second.release())).isTrue();
    }

    @Test
    void isTakenAgainByAnOwnerThatMissedTheResponse() {
        assertThat(lock.acquire("/again", "a", Duration.ofSeconds(60), Duration.ofSeconds(20)))
                .isInstanceOf(EtcdLock.Outcome.Held.class);
        var lease = lease("/again", "a", Ticker.system());
        assertThat(result(lease.acquire())).isTrue();
        assertThat(result(lease.release())).isTrue();
        assertThat(etcd.ctl("get", "/again")).isBlank();
    }

    @Test
    void reportsItsLoss() {
        var lease = lease("/lost", "a", Ticker.system());
        var lost = new CompletableFuture<Optional<Throwable>>();
        assertThat(result(lease.acquire(lost::complete))).isTrue();
        etcd.ctl("del", "/lost");
        assertThat(lost).succeedsWithin(Duration.ofSeconds(20));
        assertThat(lease.checkLease()).isFalse();
    }

    @Test
    void isNotReliedOnAfterAPauseLongerThanItsTtl() {
        var paused = new AtomicLong();
        var lease = lease("/paused", "a", () -> Ticker.system().nanos() + paused.get());
        assertThat(result(lease.acquire())).isTrue();
        assertThat(lease.checkLease()).isTrue();
        paused.set(Duration.ofSeconds(31).toNanos());
        assertThat(lease.checkLease()).isFalse();
        assertThat(result(lease.release())).isTrue();
    }

    @Test
    void checkingTheKeyWritesNothing() {
        assertThat(lock.check("/checked", Duration.ofSeconds(20))).isEmpty();
        assertThat(etcd.ctl("get", "/checked")).isBlank();
    }

    private SplitBrainLease lease(String key, String owner, Ticker ticker) {
        var timeouts = ConfigFactory.parseString(
                "heartbeat-timeout = 30s, heartbeat-interval = 100ms, lease-operation-timeout = 20s");
        return new SplitBrainLease(
                LeaseSettings.apply(timeouts, "test", owner),
                new SplitBrainLease.Access(lock, () -> Optional.of(key), ticker, Pause.real()));
    }

    private static boolean result(CompletionStage<Boolean> stage) {
        return stage.toCompletableFuture().join();
    }
}
