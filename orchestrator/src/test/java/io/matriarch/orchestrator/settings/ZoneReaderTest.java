package io.matriarch.orchestrator.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.inventory.PlanStep;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.ZonePolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ZoneReaderTest {

    private static InventoryReading read(String vars, String... hosts) {
        var lines = IntStream.range(0, hosts.length)
                .mapToObj(i -> "        10.0.0.%d: { pg_seq: %d, pg_role: %s, %s }"
                        .formatted(i + 1, i + 1, i == 0 ? "primary" : "replica", hosts[i]))
                .collect(Collectors.joining("\n"));
        return InventoryParser.parse("i.yml", """
                all:
                  children:
                    pg-test:
                      hosts:
                %s
                      vars: { pg_cluster: pg-test, %s }
                """.formatted(lines, vars), Map.of());
    }

    private static List<String> errors(String vars, String... hosts) {
        return ((InventoryReading.Refused) read(vars, hosts))
                .errors().stream().map(InventoryError::sentence).toList();
    }

    @Test
    void readsZonesAndTheirSettings() {
        var reading = read(
                "pg_rpo: 0, zone: eu-1a, pg_cross_zone_sync: require, pg_preferred_zone: eu-1a", "", "", "zone: 2");
        var spec = ((InventoryReading.Accepted) reading)
                .inventory()
                .clusters()
                .firstEntry()
                .getValue()
                .spec();

        assertThat(spec.instances())
                .map(instance -> instance.zone().orElseThrow())
                .containsExactly("eu-1a", "eu-1a", "2");
        assertThat(ZonePolicy.of(spec.settings()))
                .isEqualTo(new ZonePolicy(CrossZoneSync.REQUIRE, Optional.of("eu-1a")));
        assertThat(PlanStep.use(spec.instances().getLast())).isEqualTo("replica (zone 2)");
        assertThat(read("pg_cross_zone_sync: off", "", "")).isInstanceOf(InventoryReading.Accepted.class);
    }

    @Test
    void refusesWhatTheHostsCannotSatisfy() {
        var required = "pg_rpo: 0, pg_cross_zone_sync: require";

        assertThat(errors("pg_rpo: 1MB, pg_cross_zone_sync: prefer", "zone: a", "zone: b"))
                .containsExactly(
                        "i.yml:7: all.children.pg-test.vars.pg_cross_zone_sync: 'prefer': pg_cross_zone_sync requires quorum mode (pg_rpo: 0)");
        assertThat(errors(required, "zone: a", "zone: b", ""))
                .singleElement()
                .asString()
                .endsWith("it is missing on 10.0.0.3");
        assertThat(errors(required, "zone: a", "zone: a", "zone: b, patroni_tags: { nosync: true }"))
                .singleElement()
                .asString()
                .contains("at least two zones")
                .endsWith("such instances are in a");
        assertThat(errors("pg_preferred_zone: c", "zone: a", "zone: b"))
                .singleElement()
                .asString()
                .endsWith("such instances are in a, b");
        assertThat(errors("pg_cross_zone_sync: always", "", ""))
                .singleElement()
                .asString()
                .endsWith("off, prefer or require");
        assertThat(errors("", "zone: 'rack 1'", "zone: [a]"))
                .hasSize(2)
                .allMatch(error -> error.endsWith(InstanceTags.ZONE_RULE));
    }
}
