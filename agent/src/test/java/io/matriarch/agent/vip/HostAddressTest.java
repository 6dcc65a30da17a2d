package io.matriarch.agent.vip;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostAddressTest {

    @ParameterizedTest
    @CsvSource({"lo, cannot delete", ", timed out"})
    void aCheckThatTimesOutDoesNotCountAsARemoval(String device, String complaint) {
        var slowCheck = "case \"$*\" in *show*) exec sleep 60 ;; *) echo cannot delete >&2; exit 2 ;; esac";
        var address = new HostAddress(
                List.of("sh", "-c", slowCheck),
                new VirtualIpSpec(new NodeAddress("127.7.9.2"), 8, Optional.ofNullable(device)),
                new NodeAddress("127.7.9.1"));

        assertThat(address.drop()).hasValueSatisfying(why -> assertThat(why).contains(complaint));
    }
}
