package io.matriarch.orchestrator.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SyncNoticesTest {

    private static List<String> notices(String vars, String tags) {
        var reading = InventoryParser.parse("i.yml", """
                all:
                  children:
                    pg-test:
                      hosts:
                        10.0.0.1: { pg_seq: 1, pg_role: primary, zone: a }
                        10.0.0.2: { pg_seq: 2, pg_role: replica, zone: b }
                        10.0.0.3: { pg_seq: 3, pg_role: replica, zone: b, patroni_tags: { %s } }
                      vars: { pg_cluster: pg-test, %s }
                """.formatted(tags, vars), Map.of());
        return ((InventoryReading.Accepted) reading)
                .inventory().notices().stream().map(InventoryNotice::sentence).toList();
    }

    @Test
    void settingsThatHaveTheirEffectGetNone() {
        assertThat(notices("pg_rpo: 0, pg_sync_strict: false, pg_sync_node_count: 2", ""))
                .isEmpty();
    }

    @Test
    void eachSettingWithoutItsEffectGetsOne() {
        assertThat(notices("pg_rpo: 1MB, pg_sync_strict: true, pg_sync_node_count: 1", ""))
                .hasSize(2)
                .allMatch(notice -> notice.contains("no effect without quorum mode"));
        assertThat(notices("pg_rpo: 0, pg_sync_node_count: 2", "nosync: true"))
                .singleElement()
                .asString()
                .contains("is 2", "only 1");
        assertThat(notices("pg_rpo: 0, pg_cross_zone_sync: require, pg_sync_strict: false, pg_sync_node_count: 2", ""))
                .satisfiesExactly(
                        notice -> assertThat(notice).contains("use prefer"),
                        notice -> assertThat(notice).contains("only 1"));
        assertThat(notices("pg_rpo: 0", "sync_priority: 2"))
                .anyMatch(notice -> notice.startsWith("sync_priority above 1 has no effect"));
    }
}
