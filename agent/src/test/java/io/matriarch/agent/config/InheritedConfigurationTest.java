package io.matriarch.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.config.Configuration.StartAs;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InheritedConfigurationTest {

    private static final Member SELF = new Member(InstanceId.parse("pg-test-2"), new NodeAddress("10.10.10.12"));
    private static final ServerSettings SETTINGS = new ServerSettings(
            SELF.instance(),
            SELF.address(),
            ClusterSettings.defaults(),
            List.of(SELF),
            new Secret("a"),
            new Secret("b"),
            new TreeMap<>());

    @SuppressWarnings("NullAway.Init") // made before each test
    private Home home;

    @BeforeEach
    void adopt(@TempDir Path base) throws IOException {
        home = Home.below(base, SELF.instance(), List.of());
        var saved = Files.createDirectories(InheritedConfiguration.directory(home));
        Files.writeString(saved.resolve("settings.conf"), """
                cluster_name = 'scope'
                listen_addresses = '*'
                primary_conninfo = 'password=old'
                restart_after_crash = 'on'
                restore_command = 'fetch ''%f'''
                unix_socket_directories = '/run/postgresql'
                wal_level = 'replica'
                work_mem = '7MB'
                """);
        Files.writeString(saved.resolve("altered.conf"), "wal_log_hints = 'off'\nstatement_timeout = '1s'\n");
    }

    @Test
    void anAdoptedServerKeepsItsSettingsButNotItsReplication() throws IOException {
        assertThat(rendered(home, new StartAs.Primary()))
                .containsAllEntriesOf(Map.of(
                        "cluster_name", "scope",
                        "listen_addresses", "*",
                        "restore_command", "fetch '%f'",
                        "wal_level", "replica",
                        "wal_log_hints", "off",
                        "work_mem", "9MB",
                        "restart_after_crash", "off"))
                .doesNotContainKeys("primary_conninfo", "statement_timeout", "shared_buffers", "password_encryption");
    }

    @Test
    void aDetachedStandbyFetchesNoWal() throws IOException {
        assertThat(rendered(home, new StartAs.DetachedStandby())).doesNotContainKey("restore_command");
    }

    @Test
    void aCloneInheritsEverythingButAddressesAndPaths(@TempDir Path elsewhere) throws IOException {
        var clone = Home.below(elsewhere, SELF.instance(), List.of());
        InheritedConfiguration.of(home)
                .orElseThrow()
                .copyInto(clone.data(), new ServerFiles(OsAccount.ofThisProcess()));

        assertThat(rendered(clone, new StartAs.Primary()))
                .containsAllEntriesOf(Map.of(
                        "cluster_name", "pg-test-2",
                        "listen_addresses", "10.10.10.12",
                        "unix_socket_directories", clone.sockets().toString(),
                        "wal_level", "replica"));
    }

    @Test
    void adoptedRulesAreNeitherWidenedNorNarrowed() {
        var rules = AccessRules.of(SETTINGS, "postgres", true);

        assertThat(rules.hbaText("local all all trust\nhost all postgres 10.1.0.0/16 md5", false))
                .endsWith("host all postgres 10.1.0.0/16 md5\n")
                .doesNotContain("reject", "peer", "192.168");
        assertThat(rules.hbaText("local all all md5\nlocal all all trust", false))
                .containsSubsequence("peer map=matriarch", "md5");
    }

    private static SortedMap<String, String> rendered(Home home, StartAs role) throws IOException {
        var configuration = new Configuration(
                SETTINGS,
                new Parameters(
                        "mark",
                        new TreeMap<>(Map.of("work_mem", "9MB")),
                        new TreeMap<>(Map.of("shared_buffers", "8GB")),
                        new TreeMap<>()),
                home.sockets(),
                home.secrets().resolve("pgpass"),
                Configuration.NO_STANDBYS,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                InheritedConfiguration.of(home).map(InheritedConfiguration::parameters),
                false);
        return Configuration.valuesIn(configuration.render(role));
    }
}
