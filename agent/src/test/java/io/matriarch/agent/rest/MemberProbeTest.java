package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.MemberProbeResult;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberProbeTest {

    @Test
    void readsTheSystemAndTheEpoch() {
        assertThat(MemberProbe.parse("HTTP/1.1 200 OK\r\nContent-length: 6\r\n\r\n726 5\n"))
                .isEqualTo(new MemberProbeResult.Accepted(new SystemIdentifier("726"), new Epoch(5)));
    }

    /** An agent of 0.5.0 answers 503, and an epoch may be cut short. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "HTTP/1.1 503 Service Unavailable\r\n\r\n726 5\n",
                "HTTP/1.1 200 OK\r\n\r\n726 5",
                "HTTP/1.1 200 OK\r\n\r\n726 99999999999999999999\n",
                "HTTP/1.1 200 OK\r\n\r\n{\"state\":\"running\"}"
            })
    void anyOtherResponseNamesNoEpoch(String response) {
        assertThat(MemberProbe.parse(response)).isEqualTo(new MemberProbeResult.Unknown());
    }
}
