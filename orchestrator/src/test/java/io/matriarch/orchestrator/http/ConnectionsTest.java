package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.settings.ServerSettings;
import com.typesafe.config.ConfigFactory;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.TlsContexts;
import io.matriarch.orchestrator.tls.TlsEndpoint;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ConnectionsTest {

    @Test
    void servesHttpsAndSendsALongResponseWholeBeforeItCloses() throws Exception {
        var kit = ActorTestKit.create(ConfigFactory.parseString("akka.actor.provider = local"));
        var authority = CertificateAuthority.create("test", Instant.now(), new SecureRandom());
        var endpoint = TlsEndpoint.server(authority, "api", List.of("127.0.0.1"), InstantSource.system());
        var filler = "x".repeat(1 << 20);
        try (var client = HttpClient.newBuilder()
                .sslContext(TlsContexts.trusting(authority.trustedPem()))
                .build()) {
            var connections = new Connections(
                    kit.system(),
                    ServerSettings.create(kit.system().settings().config()),
                    (request, _) -> CompletableFuture.completedStage(
                            Responses.text(200, request.getUri().scheme() + filler)
                                    .addHeader(Connection.create("close"))));
            var port = connections
                    .bind("127.0.0.1", 0, Optional.of(endpoint::accepting))
                    .toCompletableFuture()
                    .get()
                    .localAddress()
                    .getPort();

            var response = client.send(
                    HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port))
                            .build(),
                    BodyHandlers.ofString());

            assertThat(response.body()).startsWith("httpsx").hasSize(5 + filler.length());
        } finally {
            kit.shutdownTestKit();
        }
    }
}
