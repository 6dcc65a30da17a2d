package io.matriarch.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.handover.HostSurvey.Patroni;
import io.matriarch.handover.HostSurvey.Role;
import io.matriarch.handover.HostSurvey.Slot;
import io.matriarch.inventory.InventoryParser;
import io.matriarch.inventory.InventoryReading;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What is made of surveys: the inventory, the obstacles, and the passwords. */
class ClusterSurveyTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-old");

    private final Server primary = new Server(1, false);
    private final Server standby = new Server(2, true);

    /** A healthy member of an asynchronous cluster without Patroni, for a test to change. */
    private static final class Server {
        final int seq;
        final TreeMap<String, String> current = new TreeMap<>(Map.of(
                "server_version_num",
                "150010",
                "port",
                "5432",
                "server_encoding",
                "UTF8",
                "max_replication_slots",
                "10",
                "recovery_min_apply_delay",
                "0"));
        final TreeMap<String, String> configured = new TreeMap<>();
        final List<Slot> slots = new ArrayList<>();
        final List<String> passwordFile =
                new ArrayList<>(List.of("10.0.0.9:*:*:repl:other", "*:5432:replication:repl:a\\:b"));
        boolean standby;
        Role role = new Role("repl", false, true, Optional.empty());
        String hba = "host all all 10.0.0.0/8 md5\n";
        Optional<Patroni> patroni = Optional.empty();

        Server(int seq, boolean standby) {
            this.seq = seq;
            this.standby = standby;
        }

        void underPatroni(String name, String... members) {
            patroni = Optional.of(new Patroni(
                    name,
                    "pg_old",
                    "service",
                    name,
                    8008,
                    false,
                    "etcd3",
                    List.of("10.0.0.5:2479"),
                    "repl",
                    Optional.of(new Secret("of patroni")),
                    "postgres",
                    Optional.empty(),
                    new TreeMap<>(),
                    List.of(),
                    JsonNodeFactory.instance.objectNode(),
                    List.of(members),
                    List.of()));
        }

        HostSurvey survey() {
            var server = new HostSurvey.Server(
                    standby,
                    "7",
                    1,
                    "C",
                    current,
                    configured,
                    List.of(),
                    List.of(),
                    hba,
                    slots,
                    List.of(role),
                    Optional.of("10.0.0.1").filter(_ -> standby),
                    Optional.of("repl").filter(_ -> standby));
            return new HostSurvey(
                    CLUSTER.instance(seq), new NodeAddress("10.0.0." + seq), server, patroni, List.of(), passwordFile);
        }
    }

    @Test
    void theInventoryHasOnlyWhatIsCommonAndNotSecret() {
        for (var server : List.of(primary, standby)) {
            server.configured.putAll(Map.of(
                    "search_path",
                    "\"$user\", it's: #1",
                    "work_mem",
                    server.seq + "MB",
                    "archive_command",
                    "cp --key=s3cret"));
            server.hba = "host all all 10.0.0.0/8 ldap ldapserver=a ldapbasedn=b ldapbindpasswd=s3cret\n";
        }

        assertThat(inventory()).doesNotContain("s3cret").contains("each host keeps its own rules");
        assertThat(spec().settings().parameters()).isEqualTo(Map.of("search_path", "\"$user\", it's: #1"));
        assertThat(obstacles(spec())).isEmpty();
    }

    @Test
    void membersKeepTheirNamesIfAllHaveOurForm() {
        primary.underPatroni("pg-old-7");
        standby.underPatroni("pg-old-12");

        assertThat(spec().instances())
                .extracting(instance -> instance.id().seq())
                .containsExactly(7, 12);
        assertThat(spec().settings().etcdEndpoints()).containsExactly("http://10.0.0.5:2479");
    }

    @Test
    void aSuperuserThatReplicatesIsLeftAlone() {
        var before = spec();
        primary.role = new Role("repl", true, true, Optional.empty());

        assertThat(obstacles(before)).singleElement().asString().contains("repl is a superuser");
        assertThat(obstacles(spec())).isEmpty();
    }

    @Test
    void theRoleOfAnEarlierAdoptionIsUsedAgain() {
        primary.role = new Role("matriarch_replicator", false, true, Optional.empty());

        assertThat(inventory()).contains("pg_replication_username: \"matriarch_replicator\"");
        assertThat(obstacles(spec())).isEmpty();
    }

    @Test
    void whatWouldRestartAStandbyOrLockItOutIsRefused() {
        var before = spec();
        primary.slots.add(new Slot("debezium", true));
        standby.passwordFile.clear();
        primary.current.put("max_replication_slots", "2");

        assertThat(String.join("\n", obstacles(before)))
                .contains(
                        "10.0.0.2: copying the logical slots [debezium]",
                        "role repl was not found",
                        "10.0.0.1: max_replication_slots is 2");
        assertThat(inventory()).contains("pg_slot_sync: false");
    }

    @Test
    void aPatroniThatWouldGoOnRunningIsRefused() {
        var before = spec();
        primary.underPatroni("a", "a", "c");

        assertThat(String.join("\n", obstacles(before)))
                .contains("member c is not in the inventory", "10.0.0.2: Patroni must run on all hosts or on none");
    }

    @Test
    void twoPrimariesAreRefused() {
        standby.standby = false;

        assertThatThrownBy(this::survey).hasMessageContaining("more than one server is a primary");
    }

    @Test
    void theReplicationPasswordIsFoundWhereLibpqFindsIt() {
        assertThat(survey().passwords("repl")).containsEntry("replicator", new Secret("a:b"));
        standby.current.put("primary_conninfo", "user=repl password='it\\'s a' sslpassword=no");
        assertThat(survey().passwords("repl")).containsEntry("replicator", new Secret("it's a"));
        assertThat(survey().passwords("another")).isEmpty();
    }

    @Test
    void aSynchronousStandbyCountsUnderBothNames() {
        var standbys = StandbySet.of(List.of(CLUSTER.instance(2)));
        assertThat(survey().namesInTransition(standbys, new Epoch(3)))
                .isEqualTo("ANY 1 (\"walreceiver\", \"pg-old-2@3\")");
        standby.current.put("primary_conninfo", "application_name='a\"b'");
        assertThat(survey().namesInTransition(standbys, new Epoch(3))).isEqualTo("ANY 1 (*, \"pg-old-2@3\")");
    }

    private ClusterSurvey survey() {
        return new ClusterSurvey(List.of(primary.survey(), standby.survey()));
    }

    private String inventory() {
        return SurveyedInventory.describe(survey(), Optional.of(CLUSTER).filter(_ -> primary.patroni.isEmpty()), true)
                .inventory();
    }

    private ClusterSpec spec() {
        var reading = (InventoryReading.Accepted) InventoryParser.parse("test", inventory(), Map.of());
        return reading.inventory().cluster(CLUSTER).orElseThrow().spec();
    }

    private List<String> obstacles(ClusterSpec spec) {
        return AdoptionObstacles.of(spec, survey(), new TreeMap<>());
    }
}
