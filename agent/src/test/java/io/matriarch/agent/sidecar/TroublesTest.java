package io.matriarch.agent.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TroublesTest {

    @Test
    void tellsEachChangeOnceAndTheFirstToo() {
        var heard = new ArrayList<List<String>>();
        var troubles = new Troubles();
        troubles.begin(heard::add);
        troubles.tell("haproxy", Optional.empty());
        troubles.tell("haproxy", Optional.of("it has ended"));
        troubles.tell("haproxy", Optional.of("it has ended"));
        troubles.tell("address", Optional.of("taken"));
        troubles.tell("haproxy", Optional.of("no port"));
        troubles.tell("haproxy", Optional.empty());
        assertThat(heard)
                .containsExactly(
                        List.of("it has ended"),
                        List.of("taken", "it has ended"),
                        List.of("taken", "no port"),
                        List.of("taken"));
    }

    @Test
    void whoeverBeginsToListenHearsWhatWasWrongBefore() {
        var heard = new ArrayList<List<String>>();
        var troubles = new Troubles();
        troubles.tell("port", Optional.of("somebody has it"));
        troubles.begin(heard::add);
        troubles.tell("port", Optional.of("somebody has it"));
        troubles.tell("port", Optional.empty());
        assertThat(heard).containsExactly(List.of("somebody has it"), List.of());
    }
}
