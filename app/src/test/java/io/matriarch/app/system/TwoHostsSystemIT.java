package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two hosts in quorum mode with {@code pg_sync_strict: false} lose each other in turn while clients write. Needs root. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class TwoHostsSystemIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void writesSurviveTheLossOfEitherHostAndNoneIsLost() throws Exception {
        var defaults = ClusterSettings.defaults();
        try (var lab = Lab.build(
                new LabNetwork("mxtw", "10.97.71"),
                defaults.withRtoAndRpo(defaults.rto(), 0),
                2,
                RealTime.real(),
                _ -> {})) {
            try {
                prepare(lab);
                try (var ledger = new WriteLedger(lab)) {
                    new Run(lab, ledger).all(lab.hosts().getFirst(), lab.hosts().getLast());
                }
            } catch (AssertionError | Exception failure) {
                System.err.println("the logs are kept in " + lab.keepLogs());
                throw failure;
            }
        }
    }

    private static void prepare(Lab lab) throws Exception {
        var inventory = lab.files().inventory();
        lab.api().apply(inventory.toString(), Files.readString(inventory).replace("vars:\n", """
                                        vars:
                                                pg_sync_strict: false
                                                pg_sync_node_count: 1
                                                pg_failover_delay: 3s
                                        """));
        try (var connection = ServiceClients.connect(lab.url(lab.hosts().getFirst()), lab.login());
                var statement = connection.createStatement()) {
            statement.execute(WriteLedger.TABLE);
        }
    }

    private record Run(Lab lab, WriteLedger ledger) {

        void all(LabHost first, LabHost second) throws Exception {
            awaitSynchronous(first);
            surviveBlip(first);
            lose("the standby", second);
            await(
                    "the note in the list",
                    () -> lab.api()
                            .cluster()
                            .rows()
                            .getFirst()
                            .note()
                            .orElse("")
                            .contains("commits have one copy"));

            powerOff(first);
            powerOn(second);
            await(
                    "the standby to run",
                    () -> second.ask("select pg_is_in_recovery()").isPresent());
            await(
                    "a refused failover",
                    () -> lab.api().cluster().standstill().isPresent()
                            && lab.api().events(1).events().stream()
                                    .anyMatch(
                                            event -> event.get("type").asText().equals("failover-refused")));
            lab.time().sleep(Timings.of(lab.settings()).lease().ttl());
            assertThat(second.ask("select pg_is_in_recovery()"))
                    .as("the standby that lacks commits")
                    .contains("t");
            powerOn(first);
            awaitSynchronous(first);

            lose("the primary", first);
            powerOn(first);
            awaitSynchronous(second);

            lab.orchestrator().kill();
            lose("the standby and the orchestrator", first);
            powerOn(first);
            awaitSynchronous(second);
            lose("the primary, with no orchestrator", second);

            assertThat(ledger.missingOn(first)).isEmpty();
            assertThat(ledger.onOldTimelines()).isEmpty();
            System.out.printf(
                    "%d writes acknowledged, none lost%n", ledger.all().size());
        }

        /** Long enough for the early freeze, and within the failover delay. */
        private void surviveBlip(LabHost primary) throws Exception {
            try (var session = ServiceClients.connect(lab.url(primary), lab.login());
                    var statement = session.createStatement()) {
                primary.cut(true);
                lab.time().sleep(Duration.ofMillis(2_600));
                primary.cut(false);
                awaitSynchronous(primary);
                assertThat(statement.execute("select 1")).isTrue();
            }
        }

        private void lose(String what, LabHost host) throws InterruptedException {
            var wasPrimary = host.ask("select pg_is_in_recovery()").equals(Optional.of("f"));
            var began = ledger.now();
            host.cut(true);
            var lost = ledger.now();
            await(
                    "a write after the loss of " + what,
                    () -> ledger.firstAfter(lost).isPresent());
            if (wasPrimary) {
                assertThat(host.ask("select 1"))
                        .as("the isolated primary beside its successor")
                        .isEmpty();
            }
            host.crash();
            var outage = Duration.ofNanos(ledger.firstAfter(lost).orElseThrow().acknowledgedAt() - began);
            System.out.printf("loss of %s: no write for %d ms%n", what, outage.toMillis());
            assertThat(outage).as(what).isLessThan(lab.settings().rto());
            assertThat(syncKey().path("acknowledgements").asInt(-1))
                    .as("the empty set in etcd")
                    .isZero();
        }

        private void awaitSynchronous(LabHost primary) throws InterruptedException {
            await(
                    "a synchronous standby of " + primary,
                    () -> primary.ask("select sync_state from pg_stat_replication where state = 'streaming'")
                            .equals(Optional.of("quorum")));
            await("its set alone in etcd", () -> {
                var key = syncKey();
                return key.path("acknowledgements").asInt() == 1
                        && key.path("former").isEmpty();
            });
            var since = ledger.now();
            await("a synchronous write", () -> ledger.firstAfter(since).isPresent());
        }

        private JsonNode syncKey() {
            try {
                return new ObjectMapper()
                        .readTree(lab.etcd().holder(lab.settings().namespace() + lab.cluster() + "/sync"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static void powerOff(LabHost host) {
            host.cut(true);
            host.crash();
        }

        private void powerOn(LabHost host) {
            host.cut(false);
            host.boot();
            lab.startAgent(host);
        }

        private void await(String what, BooleanSupplier condition) throws InterruptedException {
            assertThat(lab.time().await(LIMIT, condition)).as(what).isTrue();
        }
    }
}
