package io.matriarch.agent.sql;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.ServerTls;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Withers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a server, opened on demand and kept while it works. Every query has a timeout, which also holds
 * when the server is stopped (SIGSTOP) and only its kernel answers.
 */
public final class Sql implements AutoCloseable {

    private static final Duration LEAST = Duration.ofMillis(1);
    /** An abandoned connection attempt ends by itself after this time. */
    private static final int CONNECT_LIMIT_SECONDS = 5;

    /** The SQLSTATE class of failed authorizations. */
    private static final String NOT_AUTHORIZED = "28";

    /** SQLSTATEs of a login to a database that does not exist, or does not allow connections. */
    private static final List<String> NO_DATABASE = List.of("3D000", "55000");

    public static final String LOCK_NOT_AVAILABLE = "55P03";

    private static final String TEMPLATE = "template1";

    /** The database in which the agent creates all others. */
    public static final DatabaseName MAINTENANCE = new DatabaseName("postgres");

    private final Supplier<Target> target;
    private final Ticker ticker;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Connection connection;
    private @Nullable CompletableFuture<Connection> attempt;

    /** Such a connection is closed after each query: it would block CREATE DATABASE, or a user's DROP DATABASE. */
    private volatile boolean inFallback;

    public Sql(Supplier<Target> target, Ticker ticker) {
        this.target = target;
        this.ticker = ticker;
    }

    /**
     * The server to connect to, and the role.
     *
     * @param from the local address to bind, if it matters
     * @param options settings of the session, as for {@code postgres -c}
     * @param replication whether it takes the commands of the replication protocol beside SQL
     * @param socket tried first, with peer authentication; TCP with the password is for when it is missing or refuses
     *     the login, and needs {@code from}
     * @param fallbacks the databases to try if that one is missing or closed
     */
    @Withers
    public record Target(
            NodeAddress address,
            int port,
            String database,
            String user,
            Secret password,
            Optional<NodeAddress> from,
            String options,
            ServerTls.Client tls,
            boolean replication,
            Optional<Path> socket,
            List<String> fallbacks)
            implements SqlTargetBuilder.With {

        /** The agent's session on its own server. */
        public static Target superuser(Home home, ServerSettings settings) {
            var fallbacks = new ArrayList<>(List.of(TEMPLATE));
            settings.cluster()
                    .databases()
                    .forEach(spec -> fallbacks.add(spec.name().value()));
            return local(
                    home,
                    settings,
                    MAINTENANCE.value(),
                    SuperuserSession.CATALOG_ONLY + SuperuserSession.ENDS_WITH_CLIENT,
                    fallbacks);
        }

        /** The same in another database, for its catalog. */
        public static Target catalogOf(Home home, ServerSettings settings, String database) {
            return local(
                    home,
                    settings,
                    database,
                    SuperuserSession.CATALOG_ONLY + SuperuserSession.ENDS_WITH_CLIENT,
                    List.of());
        }

        /** The same, where {@link SuperuserSession#USE_DATABASE_SEARCH_PATH} works and DDL fires event triggers. */
        public static Target inside(Home home, ServerSettings settings, String database) {
            return local(home, settings, database, "", List.of());
        }

        /** A restored copy, by its socket alone: over TCP the member's own server might answer. */
        public static Target copy(ServerSettings settings, Path socket, String database, String options) {
            return new Target(
                    settings.address(),
                    settings.cluster().port(),
                    database,
                    Configuration.SUPERUSER,
                    settings.postgresPassword(),
                    Optional.empty(),
                    SuperuserSession.SUPERUSER_OPTIONS + options,
                    ServerTls.Client.PLAIN,
                    false,
                    Optional.of(socket),
                    database.equals(TEMPLATE) ? List.of(MAINTENANCE.value()) : List.of());
        }

        /** An ordinary session on another member, as the replication role. */
        public static Target replicator(Home home, ServerSettings settings, Upstream member) {
            return new Target(
                    member.address(),
                    member.port(),
                    Configuration.SUPERUSER,
                    settings.cluster().databaseSettings().replicationRole().value(),
                    settings.replicationPassword(),
                    Optional.empty(),
                    AgentSession.OPTIONS + SuperuserSession.CATALOG_ONLY + SuperuserSession.ENDS_WITH_CLIENT,
                    new ServerTls(settings, home.secrets()).towards(member),
                    false,
                    Optional.empty(),
                    List.of());
        }

        public Target withoutFallbacks() {
            return withFallbacks(List.of());
        }

        /** The same for the commands of the replication protocol. */
        public Target forReplication() {
            return withReplication(true);
        }

        /** The same with {@link SuperuserSession#CATALOG_WORK}. */
        public Target forCatalogWork() {
            var all = options + SuperuserSession.CATALOG_WORK;
            return withOptions(all);
        }

        private static Target local(
                Home home, ServerSettings settings, String database, String options, List<String> fallbacks) {
            var port = settings.cluster().port();
            return new Target(
                    settings.address(),
                    port,
                    database,
                    Configuration.SUPERUSER,
                    settings.postgresPassword(),
                    Optional.of(settings.address()),
                    SuperuserSession.SUPERUSER_OPTIONS + SuperuserSession.ofVersionIn(home.data()) + options,
                    ServerTls.Client.PLAIN,
                    false,
                    Optional.of(ServerFiles.socket(home.sockets(), port)),
                    fallbacks);
        }
    }

    /** The result of a query. */
    public sealed interface Answer<T> {
        record Value<T>(T value) implements Answer<T> {}

        /**
         * The server returned an error.
         *
         * @param state SQLSTATE, five characters
         */
        record Rejected<T>(String state, String why) implements Answer<T> {}

        /** Nothing listens at the address, or the connection broke. */
        record Unreachable<T>(String why) implements Answer<T> {}

        /** No answer within the timeout, so the outcome is unknown. */
        record TimedOut<T>() implements Answer<T> {}

        /** The value; empty when there is none, for whatever reason. */
        default Optional<T> toOptional() {
            return this instanceof Value<T>(var value) ? Optional.of(value) : Optional.empty();
        }

        /** The value, or an exception with the {@link #problem}. */
        default T orThrow() throws IOException {
            return toOptional().orElseThrow(() -> new IOException(problem()));
        }

        /** Why there is no value, for a message. */
        default String problem() {
            return switch (this) {
                case Value<T> value -> "";
                case Rejected<T>(var state, var why) -> why + " (" + state + ")";
                case Unreachable<T>(var why) -> why;
                case TimedOut<T>() -> "timed out";
            };
        }
    }

    /** Work on a connection. */
    @FunctionalInterface
    public interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    public <T> Answer<T> ask(Duration timeout, Query<T> query) {
        var deadline = Deadline.in(timeout, ticker);
        try {
            if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                return new Answer.TimedOut<>();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer.TimedOut<>();
        }
        try {
            return answered(deadline, query);
        } finally {
            if (inFallback) {
                abortConnection();
            }
            lock.unlock();
        }
    }

    /** The first column of what a statement returns, without nulls. */
    public List<String> values(Duration timeout, String text) throws IOException {
        return ask(timeout, connection -> values(connection, text)).orThrow();
    }

    public static List<String> values(Connection connection, String text) throws SQLException {
        var values = new ArrayList<String>();
        try (var statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            if (statement.execute(text)) {
                for (var rows = statement.getResultSet(); rows.next(); ) {
                    Optional.ofNullable(rows.getString(1)).ifPresent(values::add);
                }
            }
        }
        return values;
    }

    private <T> Answer<T> answered(Deadline deadline, Query<T> query) {
        try {
            var open = opened(deadline);
            var millis = Math.max(1, deadline.left().toMillis());
            open.setNetworkTimeout(Runnable::run, (int) Math.min(Integer.MAX_VALUE, millis));
            return new Answer.Value<>(query.on(open));
        } catch (SQLException e) {
            var answer = Sql.<T>translated(e);
            if (!(answer instanceof Answer.Rejected<T>(var state, var why)) || state.startsWith("57P")) {
                abortConnection();
            }
            return answer;
        } catch (TimeoutException e) {
            return new Answer.TimedOut<>();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            abortConnection();
            return new Answer.TimedOut<>();
        }
    }

    /**
     * Returns the connection. A slow attempt continues after this call has timed out, and the next call takes its
     * result.
     */
    private Connection opened(Deadline deadline) throws SQLException, TimeoutException, InterruptedException {
        var kept = connection;
        if (kept != null && !kept.isClosed()) {
            return kept;
        }
        var current = attempt;
        if (current == null) {
            current = new CompletableFuture<>();
            attempt = current;
            startConnecting(current);
        }
        try {
            var fresh = current.get(deadline.leftOrAtLeast(LEAST).toNanos(), TimeUnit.NANOSECONDS);
            connection = fresh;
            attempt = null;
            return fresh;
        } catch (ExecutionException e) {
            attempt = null;
            throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e.getCause());
        }
    }

    private void startConnecting(CompletableFuture<Connection> result) {
        var wanted = target.get();
        Thread.startVirtualThread(() -> {
            try {
                result.complete(connect(wanted));
            } catch (SQLException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
    }

    private Connection connect(Target target) throws SQLException {
        try {
            inFallback = false;
            return connectByName(target);
        } catch (SQLException refused) {
            if (NO_DATABASE.contains(String.valueOf(refused.getSQLState()))) {
                inFallback = true;
                for (var database : target.fallbacks()) {
                    try {
                        return connect(target, database);
                    } catch (SQLException too) {
                        refused.addSuppressed(too);
                    }
                }
            }
            throw refused;
        }
    }

    /** A connection of the caller's own, which takes no fallback. */
    public static Connection open(Target target) throws SQLException {
        return connectByName(target);
    }

    /** A name that is stored in another encoding than UTF-8 is looked up, and sent as it is stored. */
    private static Connection connectByName(Target target) throws SQLException {
        try {
            return connect(target, target.database());
        } catch (SQLException refused) {
            if (!"3D000".equals(refused.getSQLState())
                    || target.socket().isEmpty()
                    || target.database().chars().allMatch(letter -> letter < 128)) {
                throw refused;
            }
            var stored = storedName(target).orElseThrow(() -> refused);
            var local = overSocket(target.socket().get());
            local.setProperty(StoredName.PROPERTY, stored);
            return connect(target, StoredName.placeholder(stored), local);
        }
    }

    private static Optional<String> storedName(Target target) throws SQLException {
        for (var database : List.of(MAINTENANCE.value(), TEMPLATE)) {
            try (var connection = connect(target, database)) {
                return StoredName.find(connection, target.database());
            } catch (SQLException failed) {
                if (!NO_DATABASE.contains(String.valueOf(failed.getSQLState()))) {
                    throw failed;
                }
            }
        }
        return Optional.empty();
    }

    private static Properties overSocket(Path socket) {
        var local = new Properties();
        local.setProperty("socketFactory", UnixSocketFactory.class.getName());
        local.setProperty("socketFactoryArg", socket.toString());
        local.setProperty("password", "");
        return local;
    }

    private static Connection connect(Target target, String database) throws SQLException {
        if (target.socket().isPresent()) {
            var local = overSocket(target.socket().get());
            try {
                return connect(target, database, local);
            } catch (SQLException failed) {
                if (target.from().isEmpty() || !isWorthTcp(translated(failed))) {
                    throw failed;
                }
            }
        }
        var remote = new Properties();
        remote.setProperty("password", target.password().value());
        target.from().ifPresent(own -> remote.setProperty("localSocketAddress", own.value()));
        return connect(target, database, remote);
    }

    private static boolean isWorthTcp(Answer<?> overSocket) {
        return overSocket instanceof Answer.Unreachable<?>
                || (overSocket instanceof Answer.Rejected<?>(var state, var _) && state.startsWith(NOT_AUTHORIZED));
    }

    private static Connection connect(Target target, String name, Properties properties) throws SQLException {
        properties.setProperty("user", target.user());
        properties.setProperty("connectTimeout", Integer.toString(CONNECT_LIMIT_SECONDS));
        properties.setProperty("socketTimeout", Integer.toString(CONNECT_LIMIT_SECONDS));
        properties.setProperty("ApplicationName", "matriarch");
        properties.setProperty("preferQueryMode", "simple");
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("assumeMinServerVersion", "14");
        properties.setProperty("tcpKeepAlive", "true");
        properties.setProperty("sslmode", target.tls().mode().word());
        target.tls().rootCertificate().ifPresent(file -> properties.setProperty("sslrootcert", file.toString()));

        if (target.replication()) {
            properties.setProperty("replication", "database");
        }
        if (!target.options().isEmpty()) {
            properties.setProperty("options", target.options());
        }
        var database = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        // The driver compares an address with those in a certificate as text, in Java's spelling.
        var host =
                new NodeAddress(InetAddress.ofLiteral(target.address().value()).getHostAddress());
        var url = "jdbc:postgresql://" + host.inUrl() + ":" + target.port() + "/" + database;
        var connection = DriverManager.getConnection(url, properties);
        try {
            SuperuserSession.complete(connection, target.options());
            return connection;
        } catch (SQLException failed) {
            abort(connection);
            throw failed;
        }
    }

    private static <T> Answer<T> translated(SQLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof SocketTimeoutException) {
                return new Answer.TimedOut<>();
            }
        }
        var state = e.getSQLState();
        var why = firstLine(e);
        return state == null || state.startsWith("08")
                ? new Answer.Unreachable<>(why)
                : new Answer.Rejected<>(state, why);
    }

    static String firstLine(SQLException e) {
        var message = e.getMessage();
        return message == null
                ? e.getClass().getSimpleName()
                : message.lines().findFirst().orElse("");
    }

    /** Makes the first query of a new session fail, without a login that would wait for a lock. */
    public Sql blocked(String why) {
        attempt = CompletableFuture.failedFuture(new SQLException(why, LOCK_NOT_AVAILABLE));
        return this;
    }

    /** Waits for a running query and closes the connection, as before another server is started. */
    public void disconnect() {
        lock.lock();
        try {
            abortConnection();
        } finally {
            lock.unlock();
        }
    }

    /** Closes the connection at once. The next query opens another. */
    public void abortConnection() {
        var kept = connection;
        connection = null;
        if (kept != null) {
            abort(kept);
        }
    }

    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException alreadyBroken) {
            // It is of no more use either way.
        }
    }

    @Override
    public void close() {
        var pending = attempt;
        if (pending != null) {
            var _ = pending.thenAccept(Sql::abort);
        }
        abortConnection();
    }

    public static boolean acceptsWrites(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT NOT pg_catalog.pg_is_in_recovery()")) {
            return row.next() && row.getBoolean(1);
        }
    }
}
