package io.matriarch.agent.patroni;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.RestRequest;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForeignWritesTest {

    private final ForeignWrites writes = new ForeignWrites();

    private static Map<String, String> keys(String config, String failover) {
        return Map.of("config", config, "failover", failover);
    }

    @Test
    void aNewLeaderReportsOnlyARequestForAFailover() {
        assertThat(writes.in(Map.of())).isEmpty();
        assertThat(writes.in(keys("of the last leader", "{\"matriarch_schedule\":\"op-1\"}")))
                .isEmpty();
        assertThat(writes.in(keys("of the last leader", "{\"member\":\"pg-test-2\"}")))
                .containsExactly(RestRequest.Key.FAILOVER);
    }

    @Test
    void aLeaderThatPublishesNoFailoverKeyReportsEachRequestOnce() {
        writes.published(Map.of("config", "own"), true);
        assertThat(writes.in(Map.of("config", "own"))).isEmpty();
        assertThat(writes.in(keys("own", "{\"member\":\"pg-test-2\"}"))).containsExactly(RestRequest.Key.FAILOVER);

        writes.published(keys("own", "{}"), true);
        writes.published(Map.of("config", "own"), true);
        assertThat(writes.in(keys("own", "{}"))).isEmpty();
    }

    @Test
    void anOwnWriteThatTimedOutIsNotForeign() {
        writes.published(keys("first", "{}"), true);
        writes.published(keys("second", "{}"), false);
        assertThat(writes.in(keys("first", "{}"))).isEmpty();
        assertThat(writes.in(keys("second", "{}"))).isEmpty();
        assertThat(writes.in(keys("edited", "{}"))).containsExactly(RestRequest.Key.CONFIG);
    }
}
