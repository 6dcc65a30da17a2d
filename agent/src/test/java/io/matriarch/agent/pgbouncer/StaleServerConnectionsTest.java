package io.matriarch.agent.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StaleServerConnectionsTest {

    private static final List<SortedMap<String, String>> DATABASES =
            List.of(database("shop", "10.0.0.2"), database("crm", "10.0.0.2"), database("wiki", "10.0.0.2"));

    @Test
    void findsDatabasesThatWaitForAnUnreachableFormerPrimaryWithOneProbe() {
        var servers = List.of(
                server("shop", "active", "10.0.0.1"),
                server("crm", "active", "10.0.0.1"),
                server("wiki", "idle", "10.0.0.1"));
        var probed = new ArrayList<InetSocketAddress>();

        assertThat(StaleServerConnections.databases(servers, DATABASES, address -> !probed.add(address)))
                .containsExactly("crm", "shop");
        assertThat(probed).containsExactly(new InetSocketAddress("10.0.0.1", 6433));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 200001, true", "1, 1, 200000, false", "1, 0, 0, true", "0, 0, 0, false"})
    void findsClientsThatMayHaveWaitedSinceBeforeTheReload(
            String waiting, String seconds, String micros, boolean found) {
        var pool = new TreeMap<>(Map.of("cl_waiting", waiting, "maxwait", seconds, "maxwait_us", micros));
        assertThat(StaleServerConnections.mayHaveWaitedLongerThan(Duration.ofMillis(1200), List.of(pool)))
                .isEqualTo(found);
    }

    @Test
    void leavesAReachableFormerPrimaryAlone() {
        var servers = List.of(server("shop", "active", "10.0.0.1"));

        assertThat(StaleServerConnections.databases(servers, DATABASES, _ -> true))
                .isEmpty();
    }

    @Test
    void leavesTheConfiguredServerAndLocalSocketsAlone() {
        var servers = List.of(server("shop", "active", "10.0.0.2"), server("crm", "active", "unix"));

        assertThat(StaleServerConnections.databases(servers, DATABASES, _ -> false))
                .isEmpty();
    }

    @Test
    void theQueryTimeoutSparesStatementsOnTheNewPrimaryForASecond() {
        assertThat(List.of(0, 500, 2_000))
                .map(millis -> StaleServerConnections.queryTimeoutSeconds(Duration.ofMillis(millis)))
                .containsExactly("0.250", "0.540", "1.000");
    }

    private static SortedMap<String, String> database(String name, String host) {
        return new TreeMap<>(Map.of("name", name, "host", host));
    }

    private static SortedMap<String, String> server(String database, String state, String address) {
        return new TreeMap<>(Map.of("database", database, "state", state, "addr", address, "port", "6433"));
    }
}
