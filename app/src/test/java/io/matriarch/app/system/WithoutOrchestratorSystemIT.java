package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The orchestrator is killed together with the primary's host, and the agents go through fault after fault alone. The environment variable {@code
 * FAULTS} sets how many for each durability mode. Needs root.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class WithoutOrchestratorSystemIT {

    private enum Fault {
        HOST_LOST,
        CABLE_PULLED,
        POSTMASTER_KILLED,
        STANDBY_LOST,
        ALL_HOSTS_REBOOTED,
        MACHINE_STOPPED
    }

    private static final List<Fault> ROTATION = List.of(
            Fault.HOST_LOST,
            Fault.CABLE_PULLED,
            Fault.POSTMASTER_KILLED,
            Fault.STANDBY_LOST,
            Fault.ALL_HOSTS_REBOOTED,
            Fault.MACHINE_STOPPED,
            Fault.HOST_LOST,
            Fault.CABLE_PULLED);

    private static final int FAULTS = Integer.parseInt(System.getenv().getOrDefault("FAULTS", "6"));
    private static final int NODES = 3;
    private static final int POSTGRES = 5432;
    private static final int POOLED_PRIMARY = 5433;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Longer than the agents keep the decider key after their last decision, so that most faults find it free. */
    private static final Duration REST = Duration.ofSeconds(12);

    private final RealTime time = RealTime.real();

    @Test
    void quorumModeFailsOverAgainAndAgainAndLosesNothing() throws Exception {
        run(new LabNetwork("mxnq", "10.97.34"), 0);
    }

    @Test
    void asyncModeFailsOverAgainAndAgainWithinPgRpo() throws Exception {
        run(new LabNetwork("mxna", "10.97.35"), 1 << 20);
    }

    private void run(LabNetwork net, long rpoBytes) throws Exception {
        var defaults = ClusterSettings.defaults();
        try (var _ = new AddressSudoRules(net, NODES);
                var lab = Lab.build(net, defaults.withRtoAndRpo(defaults.rto(), rpoBytes), NODES, time, _ -> {})) {
            try {
                new Run(lab).all();
            } catch (AssertionError | Exception failure) {
                System.err.println("the logs are kept in " + lab.keepLogs());
                throw failure;
            }
        }
    }

    private final class Run {

        private final Lab lab;
        private final String virtualAddress;
        private final boolean quorum;

        Run(Lab lab) {
            this.lab = lab;
            virtualAddress = lab.net().range() + ".9";
            quorum = lab.settings().rpoBytes() == 0;
        }

        void all() throws Exception {
            declareVirtualAddress();
            try (var ledger = new WriteLedger(lab)) {
                awaitWhole();
                for (var number = 0; number < FAULTS; number++) {
                    time.sleep(number % 2 == 0 ? REST : Duration.ofSeconds(2));
                    if (number == 0) {
                        lab.orchestrator().kill();
                    }
                    var fault = ROTATION.get(number % ROTATION.size());
                    var outage = suffer(fault, ledger);
                    System.out.printf(
                            "fault %d, %s, %s: no write for %d ms%n",
                            number + 1, quorum ? "quorum" : "async", fault, outage.toMillis());
                    assertThat(outage)
                            .as("outage after %s", fault)
                            .isLessThan(
                                    fault == Fault.ALL_HOSTS_REBOOTED
                                            ? LIMIT
                                            : lab.settings().rto());
                    awaitWhole();
                    assertThat(ledger.onOldTimelines())
                            .as("writes on a deposed primary")
                            .isEmpty();
                }
                var lost = ledger.missingOn(primary());
                System.out.printf(
                        "%d writes acknowledged, %d lost%n", ledger.all().size(), lost.size());
                // A write is less than 512 bytes of WAL.
                assertThat(lost).hasSizeLessThanOrEqualTo((int) (lab.settings().rpoBytes() / 512));
                bringTheOrchestratorBack(ledger);
            }
        }

        private void declareVirtualAddress() throws Exception {
            var inventory =
                    Path.of("/tmp/matriarch-live-" + ProcessHandle.current().pid(), "inventory.yml");
            var more = "vars:\n        pg_vip_enabled: true\n        pg_vip_address: %s/24\n".formatted(virtualAddress);
            lab.api().apply(inventory.toString(), Files.readString(inventory).replace("vars:\n", more));
            try (var connection = ServiceClients.connect(lab.url(primary()), lab.login());
                    var statement = connection.createStatement()) {
                statement.execute(WriteLedger.TABLE);
            }
        }

        /** Returns the time from the fault to the first acknowledged write; the fault has ended by then. */
        private Duration suffer(Fault fault, WriteLedger ledger) throws InterruptedException {
            var primary = primary();
            var standby = lab.hosts().stream()
                    .filter(host -> host != primary)
                    .findFirst()
                    .orElseThrow();
            var began = ledger.now();
            Runnable end = switch (fault) {
                case HOST_LOST -> powerOff(primary);
                case STANDBY_LOST -> powerOff(standby);
                case CABLE_PULLED -> {
                    primary.cut(true);
                    yield () -> primary.cut(false);
                }
                case MACHINE_STOPPED -> {
                    primary.cut(true);
                    primary.stall(true);
                    yield () -> {
                        primary.stall(false);
                        primary.cut(false);
                    };
                }
                case POSTMASTER_KILLED -> {
                    assertThat(primary.killPostmaster()).isTrue();
                    yield () -> {};
                }
                case ALL_HOSTS_REBOOTED -> {
                    lab.hosts().stream().map(this::powerOff).toList().forEach(Runnable::run);
                    yield () -> {};
                }
            };
            var injected = ledger.now();
            assertThat(time.await(LIMIT, () -> ledger.firstAfter(injected).isPresent()))
                    .as("a write after %s", fault)
                    .isTrue();
            if (fault == Fault.STANDBY_LOST && quorum) {
                await(
                        "the synchronous set without " + standby,
                        () -> synchronous(primary).equals("1"));
            }
            end.run();
            return Duration.ofNanos(ledger.firstAfter(injected).orElseThrow().acknowledgedAt() - began);
        }

        private Runnable powerOff(LabHost host) {
            host.cut(true);
            host.crash();
            return () -> {
                host.cut(false);
                host.boot();
                lab.startAgent(host);
            };
        }

        /** One primary with both standbys, which the pooler of each host and the virtual IP lead to. */
        private void awaitWhole() throws InterruptedException {
            await(
                    "one primary with two streaming standbys",
                    () -> primaries().size() == 1
                            && primaries().stream()
                                    .allMatch(host -> host.ask(
                                                    "select count(*) from pg_stat_replication where state = 'streaming'")
                                            .equals(Optional.of("2"))));
            var primary = primary();
            if (quorum) {
                await("two synchronous standbys", () -> synchronous(primary).equals("2"));
            }
            for (var host : lab.hosts()) {
                await("the pooled primary service on " + host, () -> leadsTo(host.address(), POOLED_PRIMARY, primary));
            }
            await("the virtual IP", () -> leadsTo(virtualAddress, POSTGRES, primary));
        }

        private void bringTheOrchestratorBack(WriteLedger ledger) throws InterruptedException {
            var last = ledger.all().getLast();
            lab.orchestrator().start();
            await(
                    "the orchestrator to take the cluster back",
                    () -> lab.isHealthy() && decider().equals("orchestrator"));
            var promotions = events("failover-started").stream()
                    .map(event -> event.get("epoch").asLong())
                    .toList();
            assertThat(promotions).isNotEmpty().doesNotHaveDuplicates().isSorted();
            assertThat(events("failover-started"))
                    .allSatisfy(event -> assertThat(event.get("evidence")).isNotEmpty());
            assertThat(events("agent-decisions-imported"))
                    .isNotEmpty()
                    .allSatisfy(event -> assertThat(event.get("decider").asText())
                            .startsWith(lab.cluster().value()));
            assertThat(lab.api().cluster().leader()).contains(last.host());
            assertThat(lab.api().verify().holds()).isTrue();

            var imported = events("agent-decisions-imported").size();
            lab.orchestrator().kill();
            lab.orchestrator().start();
            await("the orchestrator to run again", lab::isHealthy);
            assertThat(events("agent-decisions-imported")).hasSize(imported);
            assertThat(ledger.all().getLast().timeline())
                    .as("no change of primary")
                    .isEqualTo(last.timeline());
            assertThat(lab.api().pause().warning()).isEmpty();
        }

        private List<JsonNode> events(String type) {
            var all = new ArrayList<JsonNode>();
            for (var page = lab.api().events(1);
                    !page.events().isEmpty();
                    page = lab.api().events(page.next())) {
                all.addAll(page.events());
            }
            return all.stream()
                    .filter(event -> event.get("type").asText().equals(type))
                    .toList();
        }

        private String decider() {
            return lab.etcd().holder(lab.settings().namespace() + lab.cluster() + "/decider");
        }

        private static String synchronous(LabHost primary) {
            return primary.ask("select regexp_count(current_setting('synchronous_standby_names'), 'pg.live.[0-9]')")
                    .orElse("");
        }

        private boolean leadsTo(String address, int port, LabHost primary) {
            var url = "jdbc:postgresql://%s:%d/live?connectTimeout=1&socketTimeout=2".formatted(address, port);
            try (var connection = ServiceClients.connect(url, lab.login())) {
                return ServiceClients.ask(connection, "select pg_is_in_recovery()")
                                .equals("f")
                        && !primaries().stream().anyMatch(host -> host != primary);
            } catch (SQLException notYet) {
                return false;
            }
        }

        private List<LabHost> primaries() {
            return lab.hosts().stream()
                    .filter(host -> host.ask("select pg_is_in_recovery()").equals(Optional.of("f")))
                    .toList();
        }

        private LabHost primary() {
            var primaries = primaries();
            assertThat(primaries).hasSize(1);
            return primaries.getFirst();
        }

        private void await(String what, BooleanSupplier condition) throws InterruptedException {
            assertThat(time.await(LIMIT, condition)).as(what).isTrue();
        }
    }
}
