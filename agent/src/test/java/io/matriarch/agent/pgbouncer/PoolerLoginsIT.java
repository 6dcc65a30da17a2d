package io.matriarch.agent.pgbouncer;

import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.catalog.PasswordLookupFunction;
import io.matriarch.agent.postgres.PooledServer;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.supervisor.HeldPassword;
import io.matriarch.agent.supervisor.LosableHost;
import io.matriarch.agent.supervisor.SidecarSupervisor;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real PgBouncer is reconfigured while two users are in the middle of their logins. Both primaries are relays to one real server. */
@Timeout(120)
final class PoolerLoginsIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int PORT = 6933;
    private static final Member SELF = member(1);
    private static final Member OLD_PRIMARY = member(2);
    private static final Member NEW_PRIMARY = member(3);
    private static final List<String> USERS = List.of("alice", "bob");
    /** With a name that needs quotes. */
    private static final String SHOP = "web-shop";

    private static final Waiting WAITING = new Waiting(Ticker.system(), Pause.real());
    /** PgBouncer refuses root. */
    private static final OsAccount ACCOUNT = "root".equals(System.getProperty("user.name"))
            ? OsAccount.switchingTo("postgres")
            : OsAccount.ofThisProcess();

    private static final PooledServer SERVER = new PooledServer();

    private final Path directory;
    private final PoolerConsole console;
    private final LosableHost oldHost = host(OLD_PRIMARY);
    private final LosableHost newHost = host(NEW_PRIMARY);
    private final List<CompletableFuture<String>> heldLogins = new ArrayList<>();
    private SidecarSupervisor keeper;

    PoolerLoginsIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        console = new PoolerConsole(directory.resolve(Pgbouncer.OF_LEADER).resolve(Pgbouncer.socket(PORT)), WAITING);
        keeper = new SidecarSupervisor(TestSidecars.home(directory), ACCOUNT, WAITING, new Conditions());
    }

    /** PgBouncer has to look up carol's password. */
    @BeforeAll
    static void createUsers() {
        for (var user : List.of("alice", "bob", "carol")) {
            SERVER.execute("postgres", "create user %1$s password '%1$s'".formatted(user));
        }
        SERVER.execute("postgres", "create database \"%s\"".formatted(SHOP));
        SERVER.execute(SHOP, "create schema matriarch; grant usage on schema matriarch to alice", """
                create function %s(text, out name text, out secret text) security definer language sql
                as 'select rolname::text, rolpassword from pg_authid where rolname = $1'
                """.formatted(
                        PasswordLookupFunction.FUNCTION));
    }

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    @BeforeEach
    void start() {
        configure(OLD_PRIMARY, SHOP);
        asserting(LIMIT, () -> assertThat(logIn("alice", "")).isEqualTo("alice"));
    }

    @AfterEach
    void stop() throws IOException {
        keeper.consider(new SidecarFacts(config(), Optional.empty(), false, Optional.empty(), true, Optional.empty()));
        keeper.close();
        releaseLogins();
        oldHost.close();
        newHost.close();
    }

    @Test
    void aFailoverAnswersEachLoginAsItsOwnUserAndEndsOnlyWhatWaitsForTheLostHost() throws Exception {
        try (var idle = connect(SHOP, "alice", "");
                var waiting = connect(SHOP, "bob", "");
                var inTransaction = connect(SHOP, "bob", "")) {
            for (var connection : List.of(waiting, inTransaction)) {
                connection.setAutoCommit(false);
                assertThat(userOf(connection)).isEqualTo("bob");
            }
            var settings = show("CONFIG");
            holdLogins();
            oldHost.lose();
            var statement = inBackground(() -> userOf(waiting));
            var lookup = inBackground(() -> logIn("carol", ""));
            asserting(
                    LIMIT,
                    () -> assertThat(show("SERVERS"))
                            .filteredOn(row -> "active".equals(row.get("state")))
                            .hasSize(3));

            configure(NEW_PRIMARY, SHOP);

            // Pools that had been freed would now be reused, each for the other user.
            assertBothUsersAreServed();
            assertThat(releaseLogins()).isEqualTo(USERS);
            asserting(
                    LIMIT,
                    () -> assertThat(show("SERVERS"))
                            .allSatisfy(row -> assertThat(row)
                                    .containsEntry("addr", NEW_PRIMARY.address().value())));
            assertThat(statement.get()).contains("query timeout");
            assertThat(lookup.get()).contains("bouncer config error");
            assertThat(inTransaction.isValid(0)).isFalse();
            assertThat(userOf(idle)).isEqualTo("alice");
            assertThat(logIn("carol", "")).isEqualTo("carol");
            asserting(LIMIT, () -> assertThat(show("CONFIG")).isEqualTo(settings));
        }
    }

    @Test
    void aTransactionOnAReachableFormerPrimaryContinues() throws SQLException {
        try (var connection = connect(SHOP, "bob", "")) {
            connection.setAutoCommit(false);
            assertThat(userOf(connection)).isEqualTo("bob");

            configure(NEW_PRIMARY, SHOP);

            assertThat(userOf(connection)).isEqualTo("bob");
        }
    }

    @Test
    void loginsOutlastATimeWithoutAKnownPrimary() throws InterruptedException {
        holdLogins();

        configure(member(4), SHOP);
        var meanwhile = logIn("alice", "");
        restartAgent();
        configure(NEW_PRIMARY, SHOP);

        assertBothUsersAreServed();
        assertThat(releaseLogins()).isEqualTo(USERS);
        assertThat(meanwhile).contains("is disabled");
    }

    @Test
    void aRemovedDatabaseRefusesItsLoginsAndDisturbsNoOther() throws Exception {
        try (var other = connect("postgres", "alice", "")) {
            holdLogins();

            configure(OLD_PRIMARY);
            // An operator's reload must not remove it either.
            console.execute(List.of("RELOAD"));

            assertThat(releaseLogins())
                    .hasSize(2)
                    .allSatisfy(answer -> assertThat(answer).contains("is disabled"));
            assertThat(userOf(other)).isEqualTo("alice");
            asserting(LIMIT, () -> assertThat(show("SERVERS")).noneMatch(row -> SHOP.equals(row.get("database"))));
        }
        configure(OLD_PRIMARY, SHOP);
        assertBothUsersAreServed();
    }

    @Test
    void theNextAgentResetsATimeoutThatAKilledAgentHasLeft() throws IOException {
        var settings = show("CONFIG");
        keeper.settle(LIMIT);
        restartAgent();
        var note = directory.resolve(Pgbouncer.OF_LEADER).resolve("process");
        Files.writeString(note, Files.readString(note).replaceFirst("\\w+$", "reloading"));
        console.execute(List.of("SET query_timeout = '0.5'"));
        assertThat(show("CONFIG")).isNotEqualTo(settings);

        configure(OLD_PRIMARY, SHOP);

        asserting(LIMIT, () -> assertThat(show("CONFIG")).isEqualTo(settings));
    }

    private void restartAgent() {
        keeper.close();
        keeper = new SidecarSupervisor(TestSidecars.home(directory), ACCOUNT, WAITING, new Conditions());
    }

    private void configure(Member primary, String... databases) {
        keeper.consider(new SidecarFacts(
                config(databases), Optional.of(primary.instance()), false, Optional.empty(), false, Optional.empty()));
        keeper.settle(LIMIT);
    }

    private void holdLogins() throws InterruptedException {
        for (var user : USERS) {
            heldLogins.add(
                    inBackground(() -> logIn(user, "&authenticationPluginClassName=" + HeldPassword.class.getName())));
            HeldPassword.ASKED.acquire();
        }
    }

    private List<String> releaseLogins() {
        HeldPassword.RELEASED.release(heldLogins.size());
        var answers = heldLogins.stream().map(CompletableFuture::join).toList();
        heldLogins.clear();
        return answers;
    }

    private static void assertBothUsersAreServed() {
        USERS.forEach(user -> asserting(LIMIT, () -> assertThat(logIn(user, "")).isEqualTo(user)));
    }

    private List<SortedMap<String, String>> show(String what) {
        try {
            return console.ask("SHOW " + what);
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    private static CompletableFuture<String> inBackground(Supplier<String> client) {
        return CompletableFuture.supplyAsync(client, Thread::startVirtualThread);
    }

    /** The user of the session in PostgreSQL, or the error. */
    private static String logIn(String user, String options) {
        try (var connection = connect(SHOP, user, options)) {
            return userOf(connection);
        } catch (SQLException failure) {
            return failure.toString();
        }
    }

    private static String userOf(Connection connection) {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("select session_user")) {
            row.next();
            return row.getString(1);
        } catch (SQLException failure) {
            return failure.toString();
        }
    }

    private static Connection connect(String database, String user, String options) throws SQLException {
        var url =
                "jdbc:postgresql://%1$s:%2$d/%3$s?localSocketAddress=%1$s&sslmode=disable&preferQueryMode=simple&socketTimeout=%4$d"
                        .formatted(SELF.address().value(), PORT, database, LIMIT.toSeconds());
        return DriverManager.getConnection(url + options, user, user);
    }

    private AgentConfig config(String... databases) {
        var passwords = new TreeMap<RoleName, Secret>();
        USERS.forEach(user -> passwords.put(new RoleName(user), new Secret(user)));
        var pooler = new PoolerSpec(
                PORT - 1,
                PoolMode.TRANSACTION,
                Stream.of(databases)
                        .map(name ->
                                PooledDatabase.of(new DatabaseName(name)).withAsker(Optional.of(new RoleName("alice"))))
                        .toList(),
                passwords.keySet().stream()
                        .map(user -> new PooledUser(user, Optional.empty(), Optional.empty()))
                        .toList());
        return new AgentConfig(
                SELF.instance(),
                SELF.address(),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults().withPeriphery(SidecarSettings.NONE.withPooler(Optional.of(pooler))),
                List.of(SELF, OLD_PRIMARY, NEW_PRIMARY),
                new Secret("s"),
                new Secret("s"),
                passwords);
    }

    private static Member member(int seq) {
        return new Member(InstanceId.parse("pg-login-" + seq), new NodeAddress("127.7.6.1" + seq));
    }

    private static LosableHost host(Member member) throws IOException {
        return new LosableHost(new InetSocketAddress(member.address().value(), PORT), SERVER.address());
    }
}
