package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three instances with the default durability lose standbys while clients write. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class LaggingStandbysSystemIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration HELD = Duration.ofSeconds(5);

    @Test
    void standbysHoldNoCommitForLongAndNoneIsLost() throws Exception {
        var defaults = ClusterSettings.defaults();
        var settings = SyncLayout.withoutRpo(defaults.rto()).declaredIn(defaults.withRtoAndRpo(defaults.rto(), 0));
        try (var lab = Lab.build(new LabNetwork("mxlg", "10.97.72"), settings, 3, RealTime.real(), _ -> {})) {
            try {
                new Run(lab, lab.hosts().getFirst(), lab.hosts().subList(1, 3)).all();
            } catch (AssertionError | Exception failure) {
                System.err.println("the logs are kept in " + lab.keepLogs());
                throw failure;
            }
        }
    }

    private record Run(Lab lab, LabHost primary, List<LabHost> standbys) {

        void all() throws Exception {
            commit(WriteLedger.TABLE);
            awaitSynchronous(2);
            try (var ledger = new WriteLedger(lab)) {
                standbys.forEach(standby -> standby.freezeDisk(true));
                assertThat(commit("create table stalled_disks ()")).isLessThan(HELD);
                assertThat(names()).isEmpty();
                standbys.forEach(standby -> standby.freezeDisk(false));
                awaitSynchronous(2);

                hangInAPause();

                powerOff(standbys.getFirst());
                await(
                        "the smaller set",
                        () -> !names().contains(standbys.getFirst().instance().value()));
                lab.time().sleep(Duration.ofSeconds(3));
                powerOff(primary);
                var lost = ledger.now();
                await(
                        "a write after the failover",
                        () -> ledger.firstAfter(lost).isPresent());
                assertThat(ledger.missingOn(standbys.getLast())).isEmpty();
                assertThat(ledger.onOldTimelines()).isEmpty();
            }
        }

        private void hangInAPause() throws Exception {
            var file = Path.of(primary.ask("show config_file").orElseThrow());
            lab.api().pauseHandsOff();
            await("the primary's agent to keep its hands off", () -> {
                var row = lab.api().cluster().rows().getFirst();
                return row.conditions().stream().anyMatch(one -> one.code().equals(Condition.Code.HANDS_OFF.word()));
            });
            var edited = Files.readString(file) + "work_mem = '77MB'\n";

            standbys.forEach(standby -> standby.hangPostgres(true));
            assertThat(commit("create table hung_in_a_pause ()")).isLessThan(HELD);
            Files.writeString(file, edited);
            primary.ask("select pg_reload_conf()");
            assertThat(commit("create table after_an_outdated_edit ()")).isLessThan(HELD);
            standbys.forEach(standby -> standby.hangPostgres(false));
            awaitSynchronous(2);

            assertThat(file).content().contains("work_mem = '77MB'");
            lab.api().resume();
            await("the end of the pause", () -> !primary.ask("show work_mem").equals(Optional.of("77MB")));
        }

        private Duration commit(String sql) throws SQLException {
            try (var connection = ServiceClients.connect(lab.url(primary) + "?socketTimeout=60", lab.login());
                    var statement = connection.createStatement()) {
                var began = lab.time().ticker().nanos();
                statement.execute(sql);
                assertThat((Object) statement.getWarnings()).isNull();
                var took = Duration.ofNanos(lab.time().ticker().nanos() - began);
                System.out.printf("%s: %d ms%n", sql, took.toMillis());
                return took;
            }
        }

        private String names() {
            return primary.ask("show synchronous_standby_names").orElseThrow();
        }

        private void awaitSynchronous(int count) throws InterruptedException {
            await(
                    "%d synchronous standbys".formatted(count),
                    () -> primary.ask("select count(*) from pg_stat_replication where sync_state = 'quorum'")
                            .equals(Optional.of(Integer.toString(count))));
            await(
                    "no former set in etcd",
                    () -> !lab.etcd()
                            .holder(lab.settings().namespace() + lab.cluster() + "/sync")
                            .matches("(?s).*\"former\":\\[\\{.*"));
        }

        private static void powerOff(LabHost host) {
            host.cut(true);
            host.crash();
        }

        private void await(String what, BooleanSupplier condition) throws InterruptedException {
            assertThat(lab.time().await(LIMIT, condition)).as(what).isTrue();
        }
    }
}
