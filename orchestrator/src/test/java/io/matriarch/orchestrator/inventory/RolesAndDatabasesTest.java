package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseDetails.Creation;
import io.matriarch.protocol.postgres.DatabaseDetails.LocaleProvider;
import io.matriarch.protocol.postgres.Secret;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code pg_users} and {@code pg_databases} say of how something is made and granted. */
class RolesAndDatabasesTest {

    @Test
    void readsTheSqlThatADatabaseBeginsWithFromAFileBesideTheInventory() {
        var databases = "pg_databases: [{ name: a, baseline: a.sql }]";
        var cluster = orders(Map.of("a.sql", "SELECT 4711"), databases);

        assertThat(cluster.baselines()).isEqualTo(Map.of(new DatabaseName("a"), new Secret("SELECT 4711")));
        assertThat(cluster.spec().toString()).doesNotContain("4711");
    }

    /** Distributions bring theirs along, and an inventory is often copied without. */
    @Test
    void aDatabaseBeginsWithoutAFileThatIsNotThereAndThatIsSaid() {
        var reading = InventoryParser.parse(
                Inventories.FILE, ordersWith("pg_databases: [{ name: a, baseline: a.sql }]"), Map.of());
        assertThat(reading)
                .isInstanceOfSatisfying(
                        InventoryReading.Accepted.class,
                        accepted -> assertThat(accepted.inventory().notices().toString())
                                .contains("pg_databases[0].baseline", "the database is created without a baseline"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1;\n\\copy t FROM 'x'", "copy t (a) from stdin;"})
    void refusesWhatOnlyPsqlUnderstands(String sql) {
        var text = ordersWith("pg_databases: [{ name: a, baseline: a.sql }]");
        assertThat(InventoryParser.parse(Inventories.FILE, text, Map.of("a.sql", sql)))
                .isInstanceOfSatisfying(
                        InventoryReading.Refused.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .asString()
                                .contains("plain SQL"));
    }

    @Test
    void refusesMoreSqlThanAgentsCanBeSent() {
        var text = ordersWith("pg_databases: [{ name: a, baseline: a.sql }, { name: b, baseline: a.sql }]");
        assertThat(InventoryParser.parse(Inventories.FILE, text, Map.of("a.sql", "-".repeat(200 << 10))))
                .isInstanceOfSatisfying(
                        InventoryReading.Refused.class,
                        refused -> assertThat(refused.errors())
                                .singleElement()
                                .asString()
                                .contains("pg_databases[1].baseline", "must not exceed 256 KiB in total"));
    }

    @Test
    void refusesAMembershipThatIsNeitherOneThingNorTheOther() {
        assertError(
                ordersWith("pg_users: [{ name: a, roles: [{ name: dbrole_admin, set: perhaps }] }]"),
                "pg_users[0].roles[0].set: 'perhaps'",
                "true or false");
    }

    @Test
    void readsHowADatabaseIsMade() {
        var databases = orders(
                        "pg_databases:",
                        "- { name: a, strategy: FILE_COPY, tablespace: fast, locale_provider: icu, icu_rules: '&a < b' }",
                        "- { name: b, strategy: '', tablespace: '', icu_rules: '' }")
                .spec()
                .settings()
                .databases();

        var details = databases.getFirst().detailsOrNone();
        assertThat(details.creation())
                .contains(
                        new Creation(Optional.of(Creation.Strategy.FILE_COPY), Optional.of("fast"), Optional.empty()));
        assertThat(details.provider().flatMap(LocaleProvider::rules)).contains("&a < b");
        assertThat(databases.getLast().details()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "strategy, copy, strategy must be wal_log or file_copy",
        "tablespace, pg_global, tablespace must be a name",
        "icu_rules, &a < b, requires locale_provider: icu"
    })
    void refusesADatabaseThatPostgresqlWouldNotMake(String field, String value, String rule) {
        assertError(
                ordersWith("pg_databases: [{ name: a, %s: '%s' }]".formatted(field, value)),
                "pg_databases[0].%s: '%s'".formatted(field, value),
                rule);
    }
}
