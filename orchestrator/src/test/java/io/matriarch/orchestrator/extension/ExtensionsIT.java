package io.matriarch.orchestrator.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.extension.Apt;
import io.matriarch.agent.extension.ExtensionInstaller;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.server.LocalPostgres;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Packages of Debian's, which take root or sudo without a password. */
class ExtensionsIT {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Test
    void aDeclaredExtensionComesWithItsPackageAndWithoutARestart() {
        var programs = ((Programs.Search.Found) Programs.find(List.of(), Optional.empty())).programs();
        var name = Stream.of("semver", "prefix", "unit", "periods")
                .filter(extension -> !programs.hasExtension(extension))
                .findFirst()
                .orElseThrow();
        var declared = Inventories.orders("pg_databases: [{ name: shop, extensions: [%s, nosuch] }]".formatted(name))
                .spec()
                .settings();
        var troubles = new CopyOnWriteArrayList<Optional<String>>();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>());
                var installer = ExtensionInstaller.start(herd.member(1).home().directory(), troubles::add)) {
            var leader = herd.member(1);
            LocalServers.assertDone(leader.server().initialize(_ -> {}));
            LocalServers.assertDone(leader.server().startPrimary());
            LocalServers.awaitState(leader, ServerState.RUNNING);
            var started = leader.query("SELECT pg_postmaster_start_time()");
            try (var server = new LocalPostgres(
                    leader.home(),
                    leader.settings(),
                    LocalServers.account(),
                    installer,
                    Ticker.system(),
                    Pause.real(),
                    InstantSource.system())) {
                server.adopt();
                server.order(new ToAgent.ChangeCatalog(
                        CatalogOrder.opened(Instant.EPOCH, CatalogOrder.Cause.APPLY, List.of()),
                        declared.databaseObjectsDigest()));
                assertThat(server.converge()).isInstanceOf(Outcome.Failed.class);
                assertThat(server.observe(LocalServers.LOOK).parameters().flatMap(ParameterReport::contents))
                        .as("nobody is told that it is missing while it may come")
                        .isEmpty();

                Eventually.asserting(
                        PATIENCE,
                        () -> assertThat(troubles)
                                .containsExactly(
                                        Optional.of("no package provides nosuch for PostgreSQL " + programs.major())));
                assertThat(server.converge())
                        .isInstanceOfSatisfying(
                                Outcome.Failed.class,
                                failed -> assertThat(failed.why())
                                        .startsWith("extension nosuch in shop: ")
                                        .doesNotContain(name));
                assertThat(server.observe(LocalServers.LOOK)
                                .parameters()
                                .flatMap(ParameterReport::contents)
                                .orElseThrow()
                                .shortfalls())
                        .singleElement()
                        .matches(lack -> lack.wantsSoftware());
            }
            assertThat(leader.query("SELECT pg_postmaster_start_time()")).isEqualTo(started);
        } finally {
            remove("postgresql-%d-%s".formatted(programs.major(), name));
        }
    }

    /** The next run needs it anew. */
    private static void remove(String installed) {
        var apt = Apt.of(Path.of("/tmp"));
        var command = Stream.concat(apt.asRoot().stream(), Stream.of("apt-get", "remove", "--yes", installed))
                .toList();
        assertThat(apt.commands().run(command, PATIENCE))
                .isInstanceOfSatisfying(
                        ProgramRunner.Result.Exited.class,
                        ran -> assertThat(ran.succeeded()).as(ran.errors()).isTrue());
    }
}
