package io.matriarch.orchestrator.etcdadmin;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.testing.Scene;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProbedVotersTest {

    @Test
    void aMemberOnASecondAddressCountsForTheHostOfTheInstance() throws IOException {
        var member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        member.createContext("/metrics", exchange -> {
            var metrics = "etcd_server_has_leader 1\netcd_server_is_leader 1\n".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, metrics.length);
            exchange.getResponseBody().write(metrics);
            exchange.close();
        });
        member.start();
        try {
            var etcd = new EtcdConnection(
                    List.of("http://127.0.0.1:" + member.getAddress().getPort()), EtcdAccess.OPEN);
            var addresses = new InstanceAddresses(
                    host -> Optional.of(host.address().equals("10.10.10.12") ? List.of("127.0.0.1") : List.of()),
                    new HostAliases(InetAddress::getAllByName),
                    InstantSource.system());
            var voters = new ProbedVoters(_ -> etcd, addresses, InstantSource.system(), Pause.real());

            var found = voters.of(List.of(Scene.aCluster().state())).getFirst();

            assertThat(found.voters()).containsExactly(new EtcdHosts.Voter("10.10.10.12", true, true));
            assertThat(found.obstacle("10.10.10.12", List.of())).isPresent();
        } finally {
            member.stop(0);
        }
    }
}
