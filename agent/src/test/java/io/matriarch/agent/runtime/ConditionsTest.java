package io.matriarch.agent.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.supervisor.Sentences;
import io.matriarch.protocol.report.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConditionsTest {

    @Test
    void tellsEachChangeOnceAndTheFirstToo() {
        var heard = new ArrayList<List<String>>();
        var conditions = new Conditions();
        conditions.listen(Sentences.to(heard::add));
        conditions.set(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.empty());
        conditions.set(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("it has ended"));
        conditions.set(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("it has ended"));
        conditions.set(Condition.Code.SIDECAR_FAILING, "address", Optional.of("taken"));
        conditions.set(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.of("no port"));
        conditions.set(Condition.Code.SIDECAR_FAILING, "haproxy", Optional.empty());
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
        var conditions = new Conditions();
        conditions.set(Condition.Code.SIDECAR_FAILING, "port", Optional.of("somebody has it"));
        conditions.listen(Sentences.to(heard::add));
        conditions.set(Condition.Code.SIDECAR_FAILING, "port", Optional.of("somebody has it"));
        conditions.set(Condition.Code.SIDECAR_FAILING, "port", Optional.empty());
        assertThat(heard).containsExactly(List.of("somebody has it"), List.of());
    }
}
