package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorIdentity;
import akka.actor.ActorSystem;
import akka.actor.BootstrapSetup;
import akka.actor.Identify;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.pattern.Patterns;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import com.typesafe.config.ConfigFactory;
import io.matriarch.orchestrator.config.ConfigLoader;
import io.matriarch.orchestrator.config.ConfigReading;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsEndpoint;
import io.matriarch.orchestrator.tls.TlsSettings;
import io.matriarch.persistence.journal.JournalDatabase;
import io.matriarch.persistence.secret.InstallationSecrets;
import io.matriarch.persistence.secret.JdbcSecretStore;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Akka nodes send a message to the cluster port of a real orchestrator. */
@Timeout(120)
class PeerTlsIT {

    private final SecureRandom random = new SecureRandom();
    private final Deque<ActorSystem> peers = new ArrayDeque<>();

    @AfterEach
    void stopPeers() {
        peers.forEach(ActorSystem::terminate);
        peers.forEach(peer -> peer.getWhenTerminated().toCompletableFuture().join());
    }

    @Test
    void onlyAnOrchestratorOfTheSameJournalIsAnswered(@TempDir Path directory) throws Exception {
        var port = freePort();
        var empty = Files.createFile(directory.resolve("empty"));
        var file = Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  data-directory = "%1$s"
                  http.listen = "127.0.0.1:0"
                  http.require-token = false
                  cluster.listen = "127.0.0.1:%2$d"
                  journal.url = "jdbc:h2:file:%1$s/journal"
                  ssh { identity-file = "%3$s", known-hosts = "%3$s" }
                }
                """.formatted(directory, port, empty));
        var config = ((ConfigReading.Loaded) ConfigLoader.load(file, Map.of())).config();
        var settings = Server.settings(config, new ShippedAgent(empty, Optional.empty()));
        var stored = new HashMap<String, Secret>();
        InstallationSecrets secrets = (name, create) -> stored.computeIfAbsent(name, _ -> create.get());
        var authority = new TlsSettings(Optional.empty(), Optional.empty(), CertificateAuthority.DEFAULT_VALIDITY)
                .authority(secrets, Instant.now(), random);
        var member = PeerTls.setup(authority, secrets, "127.0.0.1", random);
        try (var journal = JournalDatabase.open(settings.journal())) {
            var store = new JdbcSecretStore(journal.dataSource(), random);
            stored.forEach((name, secret) -> store.getOrCreate(name, () -> secret));
        }
        var databaseHost =
                new PeerTls(TlsEndpoint.server(authority, "pg-test-1", List.of("127.0.0.1"), InstantSource.system()));
        var strangers = Map.of(
                "no TLS", peer("tcp", member),
                "a database host", peer("tls-tcp", SSLEngineProviderSetup.create(_ -> databaseHost)),
                "another journal",
                        peer("tls-tcp", PeerTls.setup(authority, (_, create) -> create.get(), "127.0.0.1", random)));

        try (var _ = Orchestrator.start(settings, List.of(), settings.installation()::etcd)) {
            var asked = new HashMap<String, CompletableFuture<Object>>();
            strangers.forEach((who, stranger) -> asked.put(who, identify(stranger, port)));

            assertThat(identify(peer("tls-tcp", member), port).get()).isInstanceOf(ActorIdentity.class);
            assertThat(asked)
                    .allSatisfy((who, answer) -> assertThat(answer).as(who).failsWithin(Duration.ofSeconds(2)));
        }
    }

    private ActorSystem peer(String transport, Setup tls) {
        var config = ConfigFactory.parseString("""
                akka.actor.provider = cluster
                akka.loglevel = OFF
                akka.cluster.jmx.enabled = off
                akka.coordinated-shutdown.run-by-actor-system-terminate = off
                akka.remote.artery { transport = %s, canonical { hostname = 127.0.0.1, port = 0 } }
                """.formatted(transport));
        peers.push(ActorSystem.create(
                "matriarch",
                ActorSystemSetup.create(BootstrapSetup.create(config.withFallback(ConfigFactory.load())), tls)));
        return peers.getFirst();
    }

    private static CompletableFuture<Object> identify(ActorSystem from, int port) {
        var sharding = from.actorSelection("akka://matriarch@127.0.0.1:%d/system/sharding".formatted(port));
        return Patterns.ask(sharding, new Identify(1), Duration.ofMinutes(1)).toCompletableFuture();
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            return socket.getLocalPort();
        }
    }
}
