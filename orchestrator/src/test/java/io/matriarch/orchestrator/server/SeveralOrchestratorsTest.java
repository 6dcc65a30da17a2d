package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The Akka configuration of several orchestrators. Nothing here connects to etcd or to the journal. */
class SeveralOrchestratorsTest {

    private static final String RESOLVER = "akka.cluster.split-brain-resolver.";
    private static final String ETCD = "etcd.endpoints = [\"http://127.0.0.1:2379\"]";

    private final Path directory;

    SeveralOrchestratorsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void withoutEtcdEndpointsTheMajorityContinues() throws IOException {
        try (var several = several("")) {
            assertThat(several.akkaConfig().getString(RESOLVER + "active-strategy"))
                    .isEqualTo("keep-majority");
        }
    }

    @Test
    void akkaLoadsTheLeaseWhichIsDeniedToANodeThatHasNotJoined() throws IOException {
        try (var several = several(ETCD)) {
            var config = several.akkaConfig().withFallback(ConfigFactory.load());
            assertThat(config.getString(RESOLVER + "active-strategy")).isEqualTo("lease-majority");
            var system =
                    ActorSystem.create("lease", several.addTo(ActorSystemSetup.create(BootstrapSetup.create(config))));
            try {
                var lease = LeaseProvider.get(system)
                        .getLease("name", config.getString(RESOLVER + "lease-majority.lease-implementation"), "owner");
                assertThat(lease.acquire())
                        .succeedsWithin(Duration.ofSeconds(20))
                        .isEqualTo(false);
            } finally {
                system.terminate();
                system.getWhenTerminated().toCompletableFuture().join();
            }
        }
    }

    @Test
    void theLeaseOfALostHolderExpiresBeforeTheOthersAskForIt() throws IOException {
        try (var several = several(ETCD)) {
            var config = several.akkaConfig();
            var earliestDecision = config.getDuration("akka.cluster.failure-detector.acceptable-heartbeat-pause")
                    .plus(config.getDuration(RESOLVER + "stable-after"));
            assertThat(config.getDuration("matriarch-etcd-lease.heartbeat-timeout"))
                    .isLessThan(earliestDecision);
            assertThat(FormationRule.IF_NO_HEARTBEAT).isGreaterThan(earliestDecision);
        }
    }

    private SeveralOrchestrators several(String more) throws IOException {
        var file = Files.createFile(directory.resolve("empty"));
        var config = Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  http.require-token = false
                  cluster.seeds = ["127.0.0.1:25520", "127.0.0.1:25521"]
                  journal.url = "jdbc:postgresql://127.0.0.1/journal"
                  ssh { identity-file = "%s", known-hosts = "%s" }
                  %s
                }
                """.formatted(file, file, more));
        var loaded = (ConfigReading.Loaded) ConfigLoader.load(config, Map.of());
        var settings = Server.settings(loaded.config(), new ShippedAgent(file, Optional.empty()));
        return new SeveralOrchestrators(settings, new PGSimpleDataSource(), Ticker.system(), Pause.real());
    }
}
