package io.matriarch.agent.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerStatesTest {

    private static String down(String server) {
        return ServerStates.down("orders-primary", server, "10.0.0.1", 5432, 8008, 100);
    }

    @Test
    void whatIsKnownOfAServerCountsForMoreThanWhatIsAssumed() {
        var known =
                "1\n# be_id be_name srv_id srv_name srv_addr srv_op_state\n2 orders-primary 1 orders-1 10.0.0.1 2\n\n";
        assertThat(ServerStates.complete(known, ServerStates.of(Stream.of(down("orders-1"), down("orders-2")))))
                .isEqualTo(known.stripTrailing() + "\n" + down("orders-2"));
    }
}
