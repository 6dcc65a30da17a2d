package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedValuesTest {

    @ParameterizedTest
    @CsvSource({
        "1MB,1048576",
        "1 MiB,1048576",
        "512kB,524288",
        "16k,16384",
        "2gb,2147483648",
        "0B,0",
        "0MB,0",
        "4096,4096"
    })
    void readsSizes(String text, long bytes) {
        assertThat(orders("pg_rpo: " + text).spec().settings().rpoBytes()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"30s,30", "1min,60", "2m,120", "1H,3600", "20000ms,20", "Fast,20"})
    void readsDurations(String text, long seconds) {
        assertThat(orders("pg_rto: " + text).spec().settings().rto()).hasSeconds(seconds);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_rpo: 1XB",
                "pg_rpo: -1MB",
                "pg_rpo: 99999999999TB",
                "pg_rpo: 30s",
                "pg_rto: 5s",
                "pg_rto: 2h",
                "pg_rto: 9500ms",
                "pg_rto: 1MB",
                "pg_etcd_quota: much"
            })
    void refusesAValueWithItsRule(String line) {
        assertError(ordersWith(line), line.substring(0, line.indexOf(':')) + " ", "such as");
    }

    @Test
    void readsARoleInAnyCase() {
        var inventory = accepted(ordersWith().replace("primary", "Primary").replace("offline", "OFFLINE"));
        assertThat(cluster(inventory, "orders").spec().instances())
                .extracting(instance -> instance.role())
                .containsExactly(DeclaredRole.PRIMARY, DeclaredRole.REPLICA, DeclaredRole.OFFLINE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_rop", "PG_RPO", "Pg_Rpo", "pg-rpo", "pgrpo"})
    void suggestsTheKeyThatWasMeant(String key) {
        assertThat(accepted(ordersWith(key + ": 0")).notices())
                .extracting(InventoryNotice::suggestion)
                .containsExactly(Optional.of("pg_rpo"));
    }

    @Test
    void aHostOverridesANamedSettingOfItsGroup() {
        var text = ordersWith("ansible_port: 2222")
                .replace("pg_role: primary", "pg_role: primary, ansible_port: 22, ansible_host: db1");
        var spec = cluster(accepted(text), "orders").spec();
        var first = spec.instances().getFirst().settingsIn(spec.settings());
        var last = spec.instances().getLast().settingsIn(spec.settings());
        assertThat(first.value(NamedSetting.SSH_PORT)).contains(22);
        assertThat(first.value(NamedSetting.SSH_HOST)).contains("db1");
        assertThat(last.value(NamedSetting.SSH_PORT)).contains(2222);
        assertThat(last.value(NamedSetting.SSH_HOST)).isEmpty();
        assertThat(SettingDifference.between(last, first))
                .extracting(SettingDifference::sentence)
                .containsExactly("ansible_host (new)", "ansible_port (2222 to 22)");
    }

    @Test
    void ignoresWhatOnlyAnsibleUnderstands() {
        var inventory = accepted(ordersWith("ansible_user: '{{ admin }}'"));
        assertThat(cluster(inventory, "orders").spec().settings().declared(NamedSetting.SSH_USER))
                .isEmpty();
        assertNotices(inventory, Kind.ADJUSTED).singleElement().asString().contains("ansible_user", "ignored");
    }
}
