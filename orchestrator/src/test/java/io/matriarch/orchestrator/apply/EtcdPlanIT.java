package io.matriarch.orchestrator.apply;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.util.ByteString;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.etcd.runtime.RandomIds;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.orchestrator.etcd.EtcdChanges;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.etcd.ServerEtcd;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Login;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class EtcdPlanIT {

    private static final ClusterName CLUSTER = new ClusterName("orders");
    private static final ClusterSettings SETTINGS = ClusterSettings.defaults();
    private static final String INVENTORY = """
            all:
              children:
                orders:
                  hosts: { 127.0.0.2: { pg_seq: 1, pg_role: primary } }
                  vars: { pg_cluster: orders }
            """;

    private final MemorySecrets secrets = new MemorySecrets();

    @Test
    void aCancelDisarmsTheMoveAndNeedsTheOldEtcd() {
        try (var etcd = TestEtcd.single()) {
            var old = new EtcdConnection(etcd.endpoints(), EtcdAccess.OPEN);
            var next = new EtcdConnection(List.of("http://127.0.0.3:2379"), EtcdAccess.OPEN);
            var moving = configuredWith(next);
            etcd.ctl("put", "/pg/orders/epoch", "1 orders-1");
            etcd.ctl("put", "/pg/orders/move", "begun");
            moving.store(CLUSTER, old);
            moving.accept(CLUSTER, next);

            assertThat(apply(configuredWith(old))).isInstanceOf(CommandAnswer.Accepted.class);
            assertThat(moving.declared(CLUSTER, SETTINGS)).isEqualTo(old);
            assertThat(etcd.ctl("get", "/pg/orders/move")).isBlank();

            etcd.kill();
            assertThat(apply(configuredWith(old))).as("without a move").isInstanceOf(CommandAnswer.Accepted.class);
            moving.accept(CLUSTER, next);
            assertThat(apply(configuredWith(old))).asString().contains("cannot cancel the move");
            assertThat(moving.declared(CLUSTER, SETTINGS)).isEqualTo(next);
        }
    }

    @Test
    void aMoveThatTheClusterRefusesWritesNothing() {
        try (var source = TestEtcd.single();
                var destination = TestEtcd.single()) {
            var old = new EtcdConnection(source.endpoints(), EtcdAccess.OPEN);
            var moving = configuredWith(new EtcdConnection(destination.endpoints(), EtcdAccess.OPEN));
            source.ctl("put", "/pg/orders/epoch", "1 orders-1");
            moving.store(CLUSTER, old);
            var refused = new CommandAnswer.Refused(new Refusal.NotReady(CLUSTER, "a failover has just begun"));

            assertThat(apply(moving, refused)).isEqualTo(refused);

            assertThat(source.ctl("get", "/pg/orders/move")).isBlank();
            assertThat(destination.ctl("get", "--prefix", "/")).isBlank();
            assertThat(moving.declared(CLUSTER, SETTINGS)).isEqualTo(old);
        }
    }

    private EtcdSettings configuredWith(EtcdConnection etcd) {
        return new EtcdSettings(() -> new EtcdChoice(etcd.endpoints(), etcd.access()), secrets);
    }

    private static CommandAnswer apply(EtcdSettings settings) {
        return apply(settings, new CommandAnswer.Accepted(Optional.empty(), List.of(), 1));
    }

    private static CommandAnswer apply(EtcdSettings settings, CommandAnswer answer) {
        var server = new ServerEtcd(settings.server().get(), settings.server(), Ticker.system());
        var changes = new EtcdChanges(server, settings, new RandomIds(), Ticker.system(), Pause.real());
        var read = (InventoryReading.Accepted) InventoryParser.parse("inventory.yml", INVENTORY, Map.of());
        var state = ClusterState.unknown(CLUSTER).evolve(new ClusterRegistered(CLUSTER, SETTINGS, Instant.EPOCH));
        var clusters = new FakeClusters();
        clusters.react((_, _) -> CompletableFuture.completedStage(answer));
        return new EtcdPlan(Optional.of(changes), changes.check(read.inventory(), List.of(state), true))
                .orRefuse("inventory.yml")
                .apply(
                        read.inventory().cluster(CLUSTER).orElseThrow().spec(),
                        clusters,
                        new Call(
                                HttpRequest.create("/v1/apply"),
                                Contract.of(""),
                                new TreeMap<>(),
                                ByteString.emptyByteString(),
                                Login.CONFIGURED,
                                () -> Duration.ofMinutes(1)),
                        new AsyncJournal(clusters, Runnable::run))
                .toCompletableFuture()
                .join();
    }
}
