package io.matriarch.etcd.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.HostProbe.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TcpProbeTest {

    private static final NodeAddress LOOPBACK = new NodeAddress("127.0.0.1");
    private static final Duration PATIENCE = Duration.ofMillis(300);

    private static ServerSocket listener() throws IOException {
        return new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK.value()));
    }

    @Test
    void theKernelAnswersForAProcessThatAcceptsNothing() throws IOException {
        try (var stalled = listener()) {
            assertThat(TcpProbe.of(LOOPBACK, List.of(stalled.getLocalPort()), PATIENCE))
                    .contains(Result.ACCEPTED);
        }
    }

    @Test
    void aClosedPortIsRefused() throws IOException {
        int port;
        try (var closed = listener()) {
            port = closed.getLocalPort();
        }

        assertThat(TcpProbe.of(LOOPBACK, List.of(port), PATIENCE)).contains(Result.REFUSED);
    }

    /** Linux drops the handshakes of a listener whose backlog is full. */
    @Test
    void aDroppedHandshakeIsFollowedByOneWithTheNextPort() throws IOException {
        try (var full = listener();
                var _ = new Socket(full.getInetAddress(), full.getLocalPort());
                var _ = new Socket(full.getInetAddress(), full.getLocalPort());
                var other = listener()) {
            assertThat(TcpProbe.of(LOOPBACK, List.of(full.getLocalPort()), PATIENCE))
                    .contains(Result.NO_ANSWER);
            assertThat(TcpProbe.of(LOOPBACK, List.of(full.getLocalPort(), other.getLocalPort()), PATIENCE))
                    .contains(Result.ACCEPTED);
        }
    }
}
