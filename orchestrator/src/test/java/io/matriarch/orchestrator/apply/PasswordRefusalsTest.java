package io.matriarch.orchestrator.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordRefusalsTest {
    private static List<String> refused(String... variables) {
        return refused(Inventories.orders(variables));
    }

    private static List<String> refused(DeclaredCluster cluster) {
        return PasswordRefusals.of(
                        "i.yml", cluster, ClusterState.unknown(cluster.spec().name()))
                .stream()
                .map(InventoryError::path)
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pg_admin_password: DBUser.DBA                          | pg_admin_password
            pg_monitor_password: DBUser.Monitor                    | pg_monitor_password
            pg_replication_password: DBUser.Replicator             | pg_replication_password
            pg_dbsu_password: DBUser.DBA                           | pg_dbsu_password
            patroni_password: Patroni.API                          | patroni_password
            pg_users: [ { name: view, password: DBUser.Viewer } ]  | pg_users[view].password
            """)
    void namesTheKeyOfAPublishedPassword(String variable, String key) {
        assertThat(refused(variable)).containsExactly("orders." + key);
    }

    @Test
    void knowsOneByItsHash() {
        var verifier = ScramVerifier.of("DBUser.Meta");

        assertThat(refused("pg_users: [ { name: dbuser_meta, password: '%s' } ]".formatted(verifier)))
                .hasSize(1);
    }

    @Test
    void takesOthersAndThoseOfAnUpstream() {
        assertThat(refused("pg_admin_password: DBUser.DBA2")).isEmpty();
        var standby = Inventories.ordersWith("pg_replication_password: DBUser.Replicator")
                .replace("pg_role: primary", "pg_role: primary, pg_upstream: 10.9.9.9");
        assertThat(refused(Inventories.cluster(Inventories.accepted(standby), "orders")))
                .isEmpty();
    }
}
