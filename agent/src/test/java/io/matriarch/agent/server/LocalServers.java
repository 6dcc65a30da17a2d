package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.DataLocation;
import io.matriarch.agent.extension.ExtensionSupply;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Some real servers of one cluster, on loopback addresses 127.0.0.11 and up, in a directory of their own. */
public final class LocalServers implements AutoCloseable {

    public static final Duration LIMIT = Duration.ofSeconds(30);
    public static final Duration LOOK = Duration.ofSeconds(2);
    public static final Secret SUPERUSER_PASSWORD = new Secret("s3cret-of-the-superuser");
    public static final Secret REPLICATION_PASSWORD = new Secret("s3cret:of\\the-replicator");

    /** The bin directory of the PostgreSQL to test with; the newest installed if the property is not set. */
    public static final List<String> PROGRAMS =
            Optional.ofNullable(System.getProperty("postgres.bin")).stream().toList();

    private final Path directory;
    private final List<Animal> animals = new ArrayList<>();

    private LocalServers(Path directory) {
        this.directory = directory;
    }

    /** A server and how to reach it. */
    public record Animal(LocalPostgres server, ServerSettings settings, Home home) {
        public Upstream asUpstream() {
            return new Upstream(
                    settings.instance().value(),
                    settings.address(),
                    settings.cluster().port());
        }

        public PostgresReport report() {
            return server.observe(LOOK);
        }

        /** Another adapter of the same server, as after a restart of the agent. */
        public LocalPostgres afterAgentRestart() {
            return LocalServers.server(home, settings);
        }

        /** What an {@code apply} does, once the server has been reconfigured to {@code declared}. */
        public Outcome apply(ClusterSettings declared, List<CatalogObject> drops) {
            var order = CatalogOrder.opened(Instant.now(), CatalogOrder.Cause.APPLY, drops);
            server.order(new ToAgent.ChangeCatalog(order, declared.databaseObjectsDigest()));
            return server.converge();
        }

        /** The same with the settings that it was created with. */
        public Outcome apply() {
            return apply(settings.cluster(), List.of());
        }

        /** What a plan finds of the objects that {@code declared} has as absent. */
        public List<CatalogObject> drops(ClusterSettings declared) {
            return server.drift(LIMIT, CatalogObject.absentIn(declared)).drops().orElse(List.of());
        }

        public Connection connect(String database, String user, String password) throws SQLException {
            return DriverManager.getConnection(
                    "jdbc:postgresql://" + settings.address() + ":"
                            + settings.cluster().port() + "/" + database
                            + "?connectTimeout=3&socketTimeout=20&options=-c%20synchronous_commit%3Dlocal",
                    user,
                    password);
        }

        /** From another loopback address, which stands for another host. */
        public Connection connectFrom(String address, String user, String password) throws SQLException {
            return connectFrom(address, user, password, "prefer");
        }

        /** @param tls as libpq's sslmode */
        public Connection connectFrom(String address, String user, String password, String tls) throws SQLException {
            return DriverManager.getConnection(
                    "jdbc:postgresql://" + settings.address() + ":"
                            + settings.cluster().port() + "/postgres?localSocketAddress=" + address + "&sslmode=" + tls,
                    user,
                    password);
        }

        public Connection superuser() throws SQLException {
            return connect("postgres", "postgres", SUPERUSER_PASSWORD.value());
        }

        public void execute(String... statements) {
            executeIn("postgres", statements);
        }

        public void executeIn(String database, String... statements) {
            try (var connection = connect(database, "postgres", SUPERUSER_PASSWORD.value());
                    var statement = connection.createStatement()) {
                for (var sql : statements) {
                    statement.execute(sql);
                }
            } catch (SQLException e) {
                throw new AssertionError(settings.instance() + ": " + e.getMessage(), e);
            }
        }

        public String query(String sql) {
            try (var connection = superuser();
                    var statement = connection.createStatement();
                    var row = statement.executeQuery(sql)) {
                return row.next() ? String.valueOf(row.getString(1)) : "";
            } catch (SQLException e) {
                throw new AssertionError(settings.instance() + ": " + e.getMessage(), e);
            }
        }

        String endOfLog() {
            var log = log();
            return log.substring(Math.max(0, log.length() - 2000));
        }

        public String log() {
            try {
                return Files.readString(home.logs().resolve("postgresql.log"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Members that know each other; nothing is initialized. */
    public static LocalServers of(int size) {
        return of(size, "", ClusterSettings.defaults(), new TreeMap<>());
    }

    public static LocalServers of(
            int size, String deeper, ClusterSettings declared, SortedMap<RoleName, Secret> passwords) {
        return of(size, deeper, declared, passwords, BackupSecrets.NONE);
    }

    /** The same, with what opens its repository of backups. */
    public static LocalServers of(
            int size,
            String deeper,
            ClusterSettings declared,
            SortedMap<RoleName, Secret> passwords,
            BackupSecrets backupSecrets) {
        return of(size, deeper, declared, passwords, backupSecrets, PROGRAMS);
    }

    /** The same, with these bin directories. */
    public static LocalServers of(
            int size,
            String deeper,
            ClusterSettings declared,
            SortedMap<RoleName, Secret> passwords,
            BackupSecrets backupSecrets,
            List<String> programs) {
        try {
            var directory = Files.createTempDirectory(
                    "herd-", PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
            // The attribute above is subject to the umask.
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            var herd = new LocalServers(directory);
            var cluster = new ClusterName("pg-herd");
            var members = IntStream.rangeClosed(1, size)
                    .mapToObj(seq -> new Member(new InstanceId(cluster, seq), new NodeAddress("127.0.0." + (10 + seq))))
                    .toList();
            var settings = withPort(declared, freePort());
            for (var member : members) {
                var own = new ServerSettings(
                        member.instance(),
                        member.address(),
                        settings,
                        members,
                        SUPERUSER_PASSWORD,
                        REPLICATION_PASSWORD,
                        passwords,
                        backupSecrets,
                        new TreeMap<>(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
                var home = Home.below(directory.resolve(deeper), member.instance(), programs);
                herd.animals.add(new Animal(server(home, own), own, home));
            }
            return herd;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The first leads, all others stream from it. */
    public static LocalServers streaming(int size) {
        var herd = of(size);
        try {
            herd.bootstrap(1);
            for (var seq = 2; seq <= size; seq++) {
                herd.join(seq, 1);
            }
            return herd;
        } catch (RuntimeException | AssertionError e) {
            herd.close();
            throw e;
        }
    }

    /** Gives a member that has no data yet named settings of its own, as its agent would find them. */
    public Animal declare(int seq, Map<String, String> named) throws IOException {
        var before = member(seq);
        before.server().close();
        var settings = before.settings().withCluster(before.settings().cluster().withNamed(new TreeMap<>(named)));
        new ServerFiles(account()).directory(before.home().directory());
        var location = DataLocation.choose(
                before.home(), settings.cluster().value(NamedSetting.DATA).map(Path::of), account());
        assertThat(location.problem()).isEmpty();
        animals.set(seq - 1, new Animal(server(location.home(), settings), settings, location.home()));
        return member(seq);
    }

    public Animal member(int seq) {
        return animals.get(seq - 1);
    }

    public void bootstrap(int seq) {
        var leader = member(seq);
        assertDone(leader.server().initialize(_ -> {}));
        assertDone(leader.server().startPrimary());
        awaitState(leader, ServerState.RUNNING);
        assertDone(leader.server().converge());
    }

    public void join(int seq, int leader) {
        assertDone(member(seq).server().cloneFrom(member(leader).asUpstream(), progress -> {}));
        assertDone(member(seq).server().startStandby(member(leader).asUpstream()));
        awaitStreaming(seq, leader);
    }

    /** The standby streams and has all that the leader had. */
    public void awaitStreaming(int seq, int leader) {
        Eventually.asserting(LIMIT, () -> {
            var target = member(leader).report();
            var report = member(seq).report();
            assertThat(report.upstream().filter(PostgresReport.Upstream::streaming))
                    .as("%s%n%s", member(seq).endOfLog(), report)
                    .isPresent();
            // A WAL receiver says "streaming" before its request is answered, also if the answer is an error.
            var name = member(seq).asUpstream().instance();
            assertThat(target.standbys())
                    .as("%s", member(seq).endOfLog())
                    .anyMatch(link -> link.applicationName().matches(name + "(@.*)?")
                            && link.state().matches("catchup|streaming"));
            assertThat(report.timeline()).isEqualTo(target.timeline());
            assertThat(report.replayed().orElseThrow())
                    .isGreaterThanOrEqualTo(target.position().orElseThrow());
        });
    }

    public static void awaitState(Animal animal, ServerState state) {
        Eventually.asserting(LIMIT, () -> assertThat(animal.report().state()).isEqualTo(state));
    }

    public static void assertDone(Outcome outcome) {
        assertThat(outcome).isEqualTo(new Outcome.Done());
    }

    public static OsAccount account() {
        return System.getProperty("user.name").equals("root")
                ? OsAccount.switchingTo("postgres")
                : OsAccount.ofThisProcess();
    }

    private static LocalPostgres server(Home home, ServerSettings settings) {
        return new LocalPostgres(
                home, settings, account(), ExtensionSupply.NONE, Ticker.system(), Pause.real(), InstantSource.system());
    }

    public static ClusterSettings withPort(ClusterSettings settings, int port) {
        return declared(settings, port, settings.roles(), settings.databases(), settings.parameters());
    }

    public static ClusterSettings declared(
            ClusterSettings settings,
            int port,
            List<RoleSpec> roles,
            List<DatabaseSpec> databases,
            SortedMap<String, String> parameters) {
        return settings.with()
                .port(port)
                .parameters(parameters)
                .roles(roles)
                .databases(databases)
                .build();
    }

    private static int freePort() {
        return FreePort.on(IntStream.rangeClosed(11, 14)
                        .mapToObj(node -> "127.0.0." + node)
                        .toList())
                .orElseThrow();
    }

    @Override
    public void close() {
        for (var animal : animals) {
            animal.server().kill();
            animal.server().deleteData();
            animal.server().close();
        }
        try {
            new ServerFiles(account()).deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
