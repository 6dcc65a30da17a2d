package io.matriarch.app.cli;

import static io.matriarch.orchestrator.http.TestApi.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code apply} says when its wait for a synchronous standby ends. */
@Timeout(60)
final class ApplyWaitTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-new");

    @ParameterizedTest
    @CsvSource({"0, true", "1048576, false"})
    void notesAClusterInQuorumModeWhoseStandbyDoesNotBecomeSynchronous(
            long rpoBytes, boolean isNoted, @TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("inventory.yml"), """
                all:
                  children:
                    pg-new:
                      hosts:
                        10.10.10.11: { pg_seq: 1, pg_role: primary }
                        10.10.10.12: { pg_seq: 2, pg_role: replica }
                      vars: { pg_cluster: pg-new, pg_rpo: %d }
                """.formatted(rpoBytes));
        var out = new StringWriter();
        var writer = new PrintWriter(out, true);
        var nanos = new AtomicLong();
        try (var api = TestApi.empty()) {
            builtAtOnce(api, ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), rpoBytes));
            var shell = new Shell(
                    writer,
                    writer,
                    Map.of("MATRIARCH_URL", api.url("").toString()),
                    nanos::get,
                    duration -> nanos.addAndGet(duration.toNanos()));

            var exitCode = Main.run(shell, "apply", file.toString());

            assertThat(exitCode).as(out.toString()).isZero();
        }
        assertThat(out.toString().contains("note: pg-new has no synchronous standby yet"))
                .as(out.toString())
                .isEqualTo(isNoted);
    }

    private static void builtAtOnce(TestApi api, ClusterSettings settings) {
        var primary = new InstanceSpec(CLUSTER.instance(1), new NodeAddress("10.10.10.11"), DeclaredRole.PRIMARY);
        var standby = new InstanceSpec(CLUSTER.instance(2), new NodeAddress("10.10.10.12"), DeclaredRole.REPLICA);
        api.clusters.react((name, _) -> api.clusters.accepted(
                name,
                null,
                new ClusterRegistered(name, settings, START),
                new InstanceAdded(primary, START),
                new InstanceAdded(standby, START),
                new BootstrapCompleted(
                        new OperationId("op-7"),
                        new Epoch(1),
                        primary.id(),
                        new SystemIdentifier("7268616322854375442"),
                        new Timeline(1),
                        START,
                        Optional.empty())));
        api.clusters.show(
                CLUSTER,
                TestApi.row(primary.id(), "10.10.10.11", "leader", "running"),
                TestApi.row(standby.id(), "10.10.10.12", "replica", "streaming"));
    }
}
