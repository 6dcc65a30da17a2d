package io.matriarch.etcd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyStreamTest {

    @ParameterizedTest
    @CsvSource({"true,12", "false,3"})
    void aSilentStreamIsGivenUpSoonerWhenPollsGoElsewhere(boolean sameConnection, int polls) throws Exception {
        try (var silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var own = channel(silent);
            var other = channel(silent);
            try {
                var stream = KeyStream.open(own, List.of("key"), _ -> {});

                assertThat(IntStream.range(1, 100)
                                .filter(_ -> !stream.livesAfterPollOn(sameConnection ? own : other))
                                .findFirst())
                        .hasValue(polls);
            } finally {
                own.shutdownNow();
                other.shutdownNow();
            }
        }
    }

    private static ManagedChannel channel(ServerSocket server) {
        return NettyChannelBuilder.forAddress(server.getLocalSocketAddress())
                .usePlaintext()
                .build();
    }
}
