package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.persistence.journal.OrchestratorRegistry.Entry;
import io.matriarch.persistence.journal.OrchestratorRegistry.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormationRuleTest {

    @Test
    void formsSoonWhenNoneIsRegistered() {
        var rule = new FormationRule(List.of(), second(0)).after(List.of(), second(1));
        assertThat(rule.mayForm(second(1))).isFalse();
        assertThat(rule.mayForm(second(2))).isTrue();
    }

    @Test
    void formsWhenNoHeartbeatHasChangedForTenSeconds() {
        var rule = new FormationRule(peer(7), second(0)).after(peer(7), second(9));
        assertThat(rule.mayForm(second(9))).isFalse();
        assertThat(rule.mayForm(second(10))).isTrue();
    }

    @Test
    void waitsAgainAfterEachHeartbeat() {
        var rule = new FormationRule(peer(7), second(0)).after(peer(8), second(9));
        assertThat(rule.mayForm(second(18))).isFalse();
    }

    @Test
    void doesNotFormAfterAnotherHasFormedFirst() {
        var rule = new FormationRule(List.of(), second(0)).after(peer(0), second(2));
        assertThat(rule.mayForm(second(5))).isFalse();
    }

    private static List<Entry> peer(long heartbeat) {
        return List.of(new Entry(new Member("10.0.0.2:25520", 2), 2, heartbeat));
    }

    private static long second(int second) {
        return Duration.ofSeconds(second).toNanos();
    }
}
