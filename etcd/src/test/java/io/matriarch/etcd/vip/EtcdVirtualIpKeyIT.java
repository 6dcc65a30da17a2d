package io.matriarch.etcd.vip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.lease.EtcdClientLoaded;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.etcd.vip.VirtualIpKey.Outcome;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(90)
@ExtendWith(EtcdClientLoaded.class)
class EtcdVirtualIpKeyIT {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration HOLD = Duration.ofMillis(2_800);
    private static final String KEY = "/pg/.address/pg-test/leader";
    private static final String EPOCH = "/pg/pg-test/epoch";

    private final TestEtcd etcd = TestEtcd.single();
    private final AtomicLong later = new AtomicLong();
    private final VirtualIpKey one = key(1);
    private final VirtualIpKey two = key(2);

    private VirtualIpKey key(int seq) {
        return new EtcdVirtualIpKey(
                etcd.endpoints(),
                new EtcdAdmission(EtcdAccess.OPEN),
                "/pg/",
                InstanceId.parse("pg-test-" + seq),
                () -> System.nanoTime() + later.get());
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
        etcd.close();
    }

    /** Outlasts a test, however long etcdctl takes to start. */
    private static VirtualIpRecord record(int seq, int epoch) {
        return new VirtualIpRecord("pg-test-" + seq, new Epoch(epoch), Duration.ofDays(1));
    }

    private static Outcome take(VirtualIpKey key, VirtualIpRecord record) {
        return key.take(record, key.read(PATIENCE).orElseThrow(), PATIENCE);
    }

    @Test
    void isWrittenByWhoeverTookTheLastEpoch() {
        etcd.ctl("put", EPOCH, "1 pg-test-1");
        assertThat(take(two, record(2, 1))).isEqualTo(Outcome.REFUSED);
        assertThat(take(one, record(1, 1))).isEqualTo(Outcome.WRITTEN);
        assertThat(one.renew(record(1, 1), PATIENCE)).isEqualTo(Outcome.WRITTEN);

        etcd.ctl("put", EPOCH, "2 pg-test-2");
        assertThat(one.renew(record(1, 1), PATIENCE)).isEqualTo(Outcome.REFUSED);
        assertThat(take(two, record(2, 2))).isEqualTo(Outcome.WRITTEN);
    }

    @Test
    void isNotTakenByOneWhoHasNotSeenTheLastWrite() {
        etcd.ctl("put", EPOCH, "1 pg-test-1");
        take(one, record(1, 1));
        var seen = two.read(PATIENCE).orElseThrow();
        one.renew(record(1, 1), PATIENCE);
        etcd.ctl("put", EPOCH, "2 pg-test-2");
        assertThat(two.take(record(2, 2), seen, PATIENCE)).isEqualTo(Outcome.REFUSED);
    }

    /** It does not stay for ever when its cluster is gone, and agents of before wait for that. */
    @Test
    void isGoneSoonAfterItsHolder() {
        etcd.ctl("put", EPOCH, "1 pg-test-1");
        assertThat(take(one, new VirtualIpRecord("pg-test-1", new Epoch(1), HOLD)))
                .isEqualTo(Outcome.WRITTEN);
        Eventually.within(
                HOLD.plusSeconds(1).plus(TestEtcd.EXPIRY_DELAY),
                () -> etcd.ctl("get", KEY).isEmpty());
    }

    @Test
    void leavesNoMoreThanTwoHoursOfHistory() {
        etcd.ctl("put", EPOCH, "1 pg-test-1");
        take(one, record(1, 1));
        assertThat(etcd.ctl("get", KEY, "--rev=2")).isEmpty();
        for (var hour = 0; hour < 2; hour++) {
            later.addAndGet(Duration.ofMinutes(61).toNanos());
            assertThat(one.renew(record(1, 1), PATIENCE)).isEqualTo(Outcome.WRITTEN);
        }
        assertThatThrownBy(() -> etcd.ctl("get", KEY, "--rev=2")).hasMessageContaining("compacted");
    }

    @Test
    void refusedAttemptsShareOneLeaseWhileItExists() {
        etcd.ctl("put", EPOCH, "2 pg-test-2");
        assertThat(take(one, record(1, 1))).isEqualTo(Outcome.REFUSED);
        assertThat(take(one, record(1, 1))).isEqualTo(Outcome.REFUSED);
        var leases = etcd.ctl("lease", "list").lines().skip(1).toList();
        assertThat(leases).hasSize(1);

        etcd.ctl("lease", "revoke", leases.getFirst());
        etcd.ctl("put", EPOCH, "3 pg-test-1");
        assertThat(take(one, record(1, 3))).isEqualTo(Outcome.REFUSED);
        assertThat(take(one, record(1, 3))).isEqualTo(Outcome.WRITTEN);
    }
}
