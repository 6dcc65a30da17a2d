package io.matriarch.agent.process;

import io.matriarch.agent.runtime.Conditions;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.HourlyCompaction;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The primary's agent watches how full etcd is, warns, and compacts its history unless something else does. */
final class EtcdMaintenance implements AutoCloseable {

    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final LeaderLease etcd;
    private final Consumer<Boolean> addressCompacts;
    private final Conditions conditions;
    private final Ticker ticker;
    private final HourlyCompaction compaction = new HourlyCompaction();
    private final Thread thread;
    private volatile Optional<ClusterSettings> leading = Optional.empty();

    /** @param addressCompacts is told whether the holder of the virtual IP, which writes far more, may compact */
    EtcdMaintenance(
            LeaderLease etcd, Consumer<Boolean> addressCompacts, Conditions conditions, Ticker ticker, Pause pause) {
        this.etcd = etcd;
        this.addressCompacts = addressCompacts;
        this.conditions = conditions;
        this.ticker = ticker;
        this.thread = Thread.ofVirtual().name("etcd upkeep").unstarted(() -> run(pause));
    }

    void start() {
        thread.start();
    }

    /** Returns at once. */
    void consider(ClusterSettings settings, boolean leads) {
        leading = Optional.of(settings).filter(_ -> leads);
        addressCompacts.accept(compacts(settings));
    }

    private static boolean compacts(ClusterSettings settings) {
        return settings.value(NamedSetting.ETCD_COMPACTION).orElse(true);
    }

    private void run(Pause pause) {
        try {
            while (true) {
                pause.pause(BETWEEN_CHECKS);
                check();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    void check() {
        leading.ifPresentOrElse(
                this::check, () -> conditions.set(Condition.Code.ETCD, "etcd storage", Optional.empty()));
    }

    private void check(ClusterSettings settings) {
        long quota = settings.value(NamedSetting.ETCD_QUOTA).orElseThrow();
        etcd.space(TIMEOUT).ifPresent(space -> {
            conditions.set(Condition.Code.ETCD, "etcd storage", space.warning(quota));
            compaction
                    .due(space.revision(), ticker.nanos())
                    .filter(_ -> compacts(settings) && space.wantsCompaction(quota))
                    .ifPresent(revision -> etcd.compact(revision, TIMEOUT));
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
