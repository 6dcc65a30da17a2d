package io.matriarch.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The first call to etcd in a JVM loads the gRPC client, which can take longer than the time-outs under test. */
public final class EtcdClientLoaded implements BeforeAllCallback {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Override
    public void beforeAll(ExtensionContext context) {
        try (var etcd = TestEtcd.single();
                var lease =
                        new EtcdLeaderLease(etcd.endpoints(), "/pg/", InstanceId.parse("pg-test-1"), Ticker.system())) {
            assertThat(lease.acquire(new Epoch(1), LIMIT, LIMIT)).isInstanceOf(Acquisition.Taken.class);
        }
    }
}
