package io.matriarch.agent.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.supervisor.LosableHost;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class FormerPrimaryProbeTest {

    private final AtomicLong nanos = new AtomicLong();
    private final FormerPrimaryProbe probe = new FormerPrimaryProbe(nanos::get);

    @Test
    void reusesOnlyAFailedHandshakeAndOnlyForAWhile() throws Exception {
        try (var server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            var other = (InetSocketAddress) server.getLocalSocketAddress();
            var address = new InetSocketAddress("127.0.0.2", server.getLocalPort());
            try (var host = new LosableHost(address, other)) {
                probe.start(address);
                assertThat(probe.isReachable(address)).isTrue();
                host.lose();
                assertThat(probe.isReachable(address)).isFalse();
                probe.start(address);
                assertThat(probe.isReachable(address)).isFalse();
            }

            // The port now refuses connections, which only a reachable host does.
            assertThat(probe.isReachable(address)).isFalse();
            assertThat(probe.isReachable(other)).isTrue();
            nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            assertThat(probe.isReachable(address)).isTrue();
        }
    }
}
