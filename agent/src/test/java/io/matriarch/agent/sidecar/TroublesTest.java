package io.matriarch.agent.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.internal.condition.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TroublesTest {

    @Test
    void tellsEachChangeOnceAndTheFirstToo() {
        var heard = new ArrayList<List<String>>();
        var troubles = new Troubles();
        troubles.listen(Sentences.to(heard::add));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.empty());
        troubles.tell(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("it has ended"));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("it has ended"));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "address", Optional.of("taken"));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("no port"));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.empty());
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
        troubles.tell(Condition.Code.SIDECAR_FAILING, "port", Optional.of("somebody has it"));
        troubles.listen(Sentences.to(heard::add));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "port", Optional.of("somebody has it"));
        troubles.tell(Condition.Code.SIDECAR_FAILING, "port", Optional.empty());
        assertThat(heard).containsExactly(List.of("somebody has it"), List.of());
    }
}
