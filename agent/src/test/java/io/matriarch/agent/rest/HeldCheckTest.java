package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldCheckTest {

    @ParameterizedTest
    @CsvSource({"DOWN,0,true", "NOLB,0,true", "NOLB,1,false", "NOLB,10,false", "NOLB 1/2,0,false", "UP,0,false"})
    void holdsOnlyAServerThatHasNoSessionAndGetsNone(String state, int sessions, boolean isHeld) {
        var request = Headers.of(
                "Prefer",
                "wait=3",
                "X-Haproxy-Server-State",
                "%s; name=pg-test-primary/pg-test-2; weight=100/100; scur=%d/20; qcur=0".formatted(state, sessions));

        assertThat(HeldCheck.secondsToHold(request).isPresent()).isEqualTo(isHeld);
    }
}
