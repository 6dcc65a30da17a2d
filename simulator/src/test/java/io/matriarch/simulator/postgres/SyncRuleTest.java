package io.matriarch.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SyncRuleTest {

    private static final List<String> STANDBYS = List.of("a", "b", "c");

    @Test
    void firstCountsTheFirstThatStreamInTheirOrder() {
        var rule = new SyncRule.First(2, STANDBYS);

        assertThat(rule.acknowledged(List.of("c", "b", "a"), new long[] {90, 20, 10}))
                .isEqualTo(10);
        assertThat(rule.acknowledged(List.of("c", "b"), new long[] {90, 20})).isEqualTo(20);
        assertThat(rule.acknowledged(List.of("c"), new long[] {90})).isEqualTo(SyncRule.NOTHING);
    }

    @Test
    void anyCountsTheMostAdvanced() {
        var rule = new SyncRule.Any(2, STANDBYS);

        assertThat(rule.acknowledged(List.of("a", "b", "c"), new long[] {10, 90, 20}))
                .isEqualTo(20);
        assertThat(rule.acknowledged(List.of("a", "x"), new long[] {10, 90})).isEqualTo(SyncRule.NOTHING);
    }

    private static TestServers synchronous() {
        var cluster = TestServers.streaming(3);
        cluster.server(1).commitRule(new SyncRule.Any(1, List.of("pg-test-2", "pg-test-3")));
        return cluster;
    }

    @Test
    void aCommitIsAcknowledgedOnceAStandbyHasIt() {
        var cluster = synchronous();

        var committed = (WriteAnswer.Committed) cluster.write(1);

        assertThat(List.of(cluster.server(2), cluster.server(3)))
                .anyMatch(server -> server.holds(committed.timeline(), committed.end()));
    }

    @Test
    void aCommitWaitsForAStandbyToComeBack() {
        var cluster = synchronous();
        cluster.cutOff(1);
        var answer = cluster.beginWrite(1);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(answer).hasNullValue();

        cluster.network.heal();
        cluster.until(() -> answer.get() != null);
        assertThat(answer.get()).isInstanceOf(WriteAnswer.Committed.class);
    }
}
