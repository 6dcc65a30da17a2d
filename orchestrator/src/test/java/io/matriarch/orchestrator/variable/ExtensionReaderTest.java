package io.matriarch.orchestrator.variable;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import org.junit.jupiter.api.Test;

class ExtensionReaderTest {

    @Test
    void extensionsAreKnownByTheirNamesAndByThoseOfTheirPackages() {
        assertThat(orders(
                                "pg_extensions: [postgis, 'pg_cron_${pg_version}* wal2json_15*', postgresql-$v-repack, pg_repack]",
                                "pg_databases: [{ name: shop, extensions: [hstore] }, { name: till, extensions: [postgis] }]")
                        .spec()
                        .settings()
                        .extensions())
                .containsExactly("hstore", "pg_cron", "pg_repack", "postgis", "repack", "wal2json");
        assertThat(orders("pg_extensions: postgis").spec().settings().extensions())
                .containsExactly("postgis");
    }

    @Test
    void groupsThatOnlyTheDistributionKnowsAreNamed() {
        var inventory = accepted(ordersWith("pg_extensions: [pg18-gis, pgsql-main, hypopg]"));

        assertNotices(inventory, Kind.ADJUSTED)
                .singleElement()
                .asString()
                .startsWith("pg18-gis, pgsql-main are package groups");
    }

    @Test
    void whatIsNoNameIsRefused() {
        assertError(
                ordersWith("pg_extensions: [hypopg, '--purge']"), "pg_extensions[1]: '--purge'", "must be a list of");
        assertError(ordersWith("pg_extensions: { hypopg: true }"), "pg_extensions", "must be a list of");
    }
}
