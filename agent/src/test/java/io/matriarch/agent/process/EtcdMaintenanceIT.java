package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.supervisor.Sentences;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class EtcdMaintenanceIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String BALLAST = "x".repeat(100_000);

    @Test
    void warnsBeforeTheQuotaCompactsUnlessForbiddenAndNamesNospace() {
        var hours = new AtomicLong();
        var told = new AtomicReference<List<String>>(List.of());
        var conditions = new Conditions();
        conditions.listen(Sentences.to(told::set));
        try (var etcd = TestEtcd.single();
                var lease = new EtcdLeaderLease(etcd.endpoints(), "/pg/", AgentWorld.SELF, Ticker.system());
                var upkeep = new EtcdMaintenance(
                        lease,
                        _ -> {},
                        conditions,
                        () -> Duration.ofHours(hours.get()).toNanos(),
                        Pause.real())) {
            etcd.restartWithQuota(2 << 20);
            upkeep.consider(settings("false"), true);
            upkeep.check();
            assertThat(told.get()).isEmpty();

            Eventually.asserting(LIMIT, () -> {
                etcd.ctl("put", "/ballast", BALLAST);
                hours.incrementAndGet();
                upkeep.check();
                assertThat(told.get())
                        .singleElement()
                        .asString()
                        .contains("% of its quota", "--auto-compaction-retention");
            });
            assertThat(etcd.ctl("get", "/ballast", "--rev=2")).isNotEmpty();

            Eventually.asserting(
                    LIMIT,
                    () -> assertThatThrownBy(() -> etcd.ctl("put", "/ballast", BALLAST))
                            .hasMessageContaining("space exceeded"));
            upkeep.consider(settings("true"), true);
            hours.incrementAndGet();
            upkeep.check();
            assertThat(told.get()).singleElement().asString().contains("NOSPACE", "alarm disarm");
            assertThatThrownBy(() -> etcd.ctl("get", "/ballast", "--rev=2")).hasMessageContaining("compacted");
            assertThat(lease.acquire(new Epoch(1), LIMIT, LIMIT))
                    .isInstanceOfSatisfying(
                            Acquisition.Unknown.class,
                            unknown -> assertThat(unknown.why()).contains("NOSPACE"));
        }
    }

    private static ClusterSettings settings(String compaction) {
        return ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of("pg_etcd_quota", "2MB", "pg_etcd_compaction", compaction)));
    }
}
