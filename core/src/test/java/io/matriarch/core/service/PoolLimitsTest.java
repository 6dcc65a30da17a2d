package io.matriarch.core.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Without tuning, max_connections is 100, so each pooler may open 40. */
class PoolLimitsTest {

    @Test
    void poolsStayWithinTheirPartForAnyNumberOfDatabasesOrRoles() {
        for (var few : List.of(1, 2, 7, 19)) {
            for (var many : List.of(1, 20, 500)) {
                for (var limits : List.of(limits("true", databases(few), many), limits("true", databases(many), few))) {
                    var byRole = limits.perRole() * limits.pooler().users().size();
                    var byDatabase = limits.databases().stream()
                            .mapToInt(database -> database.most().orElse(0))
                            .sum();

                    assertThat(byRole + byDatabase).isBetween(1, 40);
                    assertThat(limits.excess()).isEmpty();
                }
            }
        }
    }

    @Test
    void onlyTransactionPoolsAreCapped() {
        var shared = new PooledDatabase(
                new DatabaseName("shared"),
                Optional.of(PoolMode.TRANSACTION),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        var users = List.of(
                new PooledUser(new RoleName("app"), Optional.empty(), Optional.empty()),
                new PooledUser(new RoleName("web"), Optional.of(PoolMode.TRANSACTION), Optional.empty()));
        var settings = ClusterSettings.defaults()
                .withNamed(new TreeMap<>(Map.of("pgbouncer_limit_pools", "true", "pgbouncer_queue_sessions", "false")));

        var limits = new PoolLimits(settings, new PoolerSpec(6432, PoolMode.SESSION, List.of(shared), users));

        assertThat(limits.databases()).map(PooledDatabase::most).containsExactly(Optional.of(20), Optional.empty());
        assertThat(limits.databases().getLast().size()).contains(PoolLimits.SESSION_POOL_SIZE);
        assertThat(limits.users()).map(PooledUser::most).containsExactly(Optional.empty(), Optional.of(20));
        assertThat(limits.perRole()).isZero();
        assertThat(limits.excess()).isEmpty();
    }

    @Test
    void oneRoleWithManyDatabasesKeepsLargePools() {
        var limits = limits("true", databases(20), 1);

        assertThat(limits.perRole()).isEqualTo(40);
        assertThat(limits.databases()).allMatch(database -> database.most().isEmpty());
    }

    @Test
    void oneBusyRoleLeavesConnectionsOfItsDatabaseToTheOthers() {
        var limits = limits("true", databases(4), 6);

        assertThat(limits.databases()).allSatisfy(database -> {
            assertThat(database.most()).contains(8);
            assertThat(database.size()).contains(6);
            assertThat(database.reserve()).contains(0);
        });
        assertThat(limits.reduction()).get().asString().contains("each database gets 8", "a pool 6");
    }

    @Test
    void undeclaredRolesAreLimitedByTheirDatabase() {
        var open = databases(3).stream()
                .map(database -> database.withAsker(Optional.of(new RoleName("role1"))))
                .toList();

        assertThat(limits("true", open, 1).databases())
                .hasSize(4)
                .allMatch(database -> database.most().equals(Optional.of(10)));
        assertThat(limits("false", open, 1).excess()).get().asString().contains("any number of");
    }

    @Test
    void aDeclaredSizeIsKeptAndItsExcessIsNamed() {
        var none = Optional.<Integer>empty();
        var large = new PooledDatabase(
                new DatabaseName("large"), Optional.empty(), Optional.of(80), none, none, none, Optional.empty());
        var limits = limits("true", List.of(large), 1);

        assertThat(limits.databases()).map(PooledDatabase::most).containsExactly(Optional.of(80), Optional.of(20));
        assertThat(limits.excess()).get().asString().contains("200 connections", "max_connections is 100");
    }

    @Test
    void nothingIsLimitedWithoutTheKey() {
        var limits = limits("false", databases(20), 3);

        assertThat(limits.perRole()).isZero();
        assertThat(limits.databases()).allMatch(database -> database.most().isEmpty());
    }

    private static List<PooledDatabase> databases(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(n -> PooledDatabase.of(new DatabaseName("db" + n)))
                .toList();
    }

    private static PoolLimits limits(String key, List<PooledDatabase> databases, int roles) {
        var users = IntStream.rangeClosed(1, roles)
                .mapToObj(n -> new PooledUser(new RoleName("role" + n), Optional.empty(), Optional.empty()))
                .toList();
        return new PoolLimits(
                ClusterSettings.defaults().withNamed(new TreeMap<>(Map.of("pgbouncer_limit_pools", key))),
                new PoolerSpec(6432, PoolMode.TRANSACTION, databases, users));
    }
}
