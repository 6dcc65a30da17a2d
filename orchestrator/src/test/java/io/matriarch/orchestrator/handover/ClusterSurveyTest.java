package io.matriarch.orchestrator.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.orchestrator.handover.HostSurvey.Role;
import io.matriarch.orchestrator.handover.HostSurvey.Slot;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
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
        final ObjectNode tags = JsonNodeFactory.instance.objectNode();
        final ObjectNode dynamic = JsonNodeFactory.instance.objectNode();
        final TreeMap<String, String> variables = new TreeMap<>();
        String upstream = "10.0.0.1";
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
                    tags,
                    List.of(),
                    dynamic,
                    List.of(members),
                    List.of(),
                    Optional.of(
                            new HostSurvey.Carried(variables, Optional.empty(), Optional.empty(), Optional.empty())),
                    Optional.empty()));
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
                    Optional.of(upstream).filter(_ -> standby),
                    Optional.of("repl").filter(_ -> standby),
                    Optional.of(5432),
                    Optional.empty());
            return new HostSurvey(
                    CLUSTER.instance(seq),
                    new NodeAddress("10.0.0." + seq),
                    server,
                    patroni,
                    List.of(),
                    passwordFile,
                    Optional.empty(),
                    Optional.empty(),
                    List.of());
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
    void aNoteNamesEachGuaranteeOfPatronisThatIsNotKept() {
        primary.underPatroni("pg-old-1");
        standby.underPatroni("pg-old-2");
        var handWritten = spec();
        assertThat(AdoptionNotes.of(handWritten, survey()))
                .noneMatch(note -> note.contains("pause") || note.contains("tag") || note.contains("may lose"));

        primary.dynamic.put("pause", true).put("maximum_lag_on_failover", 0).put("failsafe_mode", false);
        standby.tags.put("nofailover", true).put("sync_priority", 0);

        assertThat(String.join("\n", AdoptionNotes.of(handWritten, survey())))
                .contains(
                        "pause does not carry over",
                        "maximum_lag_on_failover is 0",
                        "failsafe_mode does not carry over",
                        "lacks the tag nofailover of pg-old-2",
                        "lacks the tag nosync of pg-old-2");
        assertThat(AdoptionNotes.of(spec(), survey())).noneMatch(note -> note.contains("lacks the tag"));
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
    void membersKeepPatronisNamesCallbacksAndSynchronousMode() {
        primary.underPatroni("node_a");
        standby.underPatroni("node_b");
        primary.dynamic.put("synchronous_mode", "quorum");
        standby.variables.putAll(Map.of("pg_callback_on_start", "/bin/echo 'a b'", "pg_callback_on_stop", "relative"));
        standby.tags.put("nosync", false).put("version", "17");

        var settings = spec().instances().getLast().settingsIn(spec().settings());
        assertThat(MemberNames.of(settings).declared().values()).containsExactly("node_a", "node_b");
        assertThat(settings.value(NamedSetting.SYNC_STRICT)).contains(false);
        assertThat(settings.value(NamedSetting.SYNC_NODE_COUNT)).contains(1);
        assertThat(settings.value(NamedSetting.ON_START)).contains(List.of("/bin/echo", "a b"));
        assertThat(settings.databaseSettings().privileges()).isEmpty();
        assertThat(inventory())
                .contains("pg_callback_on_stop cannot have the value", "version: \"17\"")
                .doesNotContain("nosync", "renamed", "becomes strict");
    }

    @Test
    void replicationKeepsItsTls() {
        List.of(primary, standby).forEach(server -> server.current.put("ssl", "on"));
        primary.hba = "hostssl replication repl 10.0.0.0/8 md5\n";
        assertThat(spec().settings().value(NamedSetting.REPLICATION_SSLMODE)).contains(SslMode.REQUIRE);

        standby.current.put("primary_conninfo", "sslmode=verify-full sslrootcert=/etc/ca.crt");
        assertThat(inventory()).contains("pg_replication_sslmode: \"verify-full\"", "/etc/ca.crt");
        assertThat(obstacles(spec())).isEmpty();
        standby.upstream = "db1.example.com";
        assertThat(obstacles(spec())).anyMatch(why -> why.contains("verifies its upstream by host name"));
    }

    @Test
    void logicalReplicationWaitsForTheNewSlots() {
        var before = spec();
        standby.current.put("primary_slot_name", "old");
        for (var server : List.of(primary, standby)) {
            server.current.put("synchronized_standby_slots", "old, older");
            server.configured.put("synchronized_standby_slots", "old, older");
        }

        assertThat(obstacles(before)).anyMatch(why -> why.contains("declare it as 'pg_old_2, older'"));
        assertThat(spec().settings().parameters()).containsEntry("synchronized_standby_slots", "pg_old_2, older");
        assertThat(obstacles(spec())).isEmpty();
    }

    @Test
    void aStandbyClusterKeepsItsUpstreamAndTheSlotThere() {
        var before = spec();
        primary.standby = true;
        primary.upstream = "10.1.0.1";
        primary.current.put("primary_slot_name", "site_b");

        assertThat(obstacles(before)).singleElement().asString().contains("must have pg_upstream");
        assertThat(inventory())
                .contains("pg_upstream: \"10.1.0.1:5432\"", "pg_upstream_slot: \"site_b\"")
                .doesNotContain("replicatefrom");
        assertThat(obstacles(spec())).isEmpty();
        assertThat(survey().formerSlots()).isEmpty();

        primary.current.put("primary_conninfo", "sslmode=require sslrootcert=/ca.crt sslcert=/me.crt");
        assertThat(inventory()).contains("pg_upstream_sslmode: \"verify-ca\"");
        assertThat(obstacles(spec())).singleElement().asString().contains("client certificate");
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
        return SurveyedInventory.describe(
                        survey(),
                        Optional.of(CLUSTER).filter(_ -> primary.patroni.isEmpty()),
                        SurveyedInventory.Etcd.OF_PATRONI)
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
