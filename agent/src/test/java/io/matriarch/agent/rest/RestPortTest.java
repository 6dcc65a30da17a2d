package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RestPortTest {

    @Test
    void waitsForAPortThatSomebodyHasAndSaysSo() throws IOException, InterruptedException {
        var here = InetAddress.getLoopbackAddress();
        var said = new LinkedBlockingQueue<Optional<String>>();
        var stranger = new ServerSocket(0, 1, here);
        try (var _ = RestPort.open(
                () -> RestServer.forMetrics(here, stranger.getLocalPort(), () -> ""),
                _ -> TimeUnit.MILLISECONDS.sleep(5),
                said::add)) {
            assertThat(said.poll(10, TimeUnit.SECONDS))
                    .hasValueSatisfying(why -> assertThat(why).contains("in use"));
            stranger.close();
            Optional<String> last;
            do {
                last = said.poll(10, TimeUnit.SECONDS);
            } while (last != null && last.isPresent());
            assertThat(last).isEqualTo(Optional.empty());
        }
    }
}
