package io.matriarch.agent.host;

import io.matriarch.agent.catalog.CatalogGuard;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.host.SoftwareQuery;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.value.NameList;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks every database for its {@link Software} and its part of the {@link DurabilityReport}: after each start of the server, for a new database, and regularly. */
public final class SoftwareSurvey {

    private static final Logger LOG = LoggerFactory.getLogger(SoftwareSurvey.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** With many databases, the pause is this many times as long as the survey. */
    private static final int PAUSE_FACTOR = 200;

    /** After that, a database that has not answered no longer hides what the others have shown. */
    private static final Duration FIRST_ANSWERS = Duration.ofMinutes(5);

    private final Home home;
    private final Waiting waiting;

    /** The last answer of each database, which stands while that one cannot be asked. */
    private final Map<String, List<String>> rows = new TreeMap<>();

    /** The unlogged tables of the databases that have answered in the last round. */
    private final Map<String, NameList> unlogged = new TreeMap<>();

    private List<String> startedAt = List.of();
    private Deadline due;
    private Deadline firstAnswers;
    private volatile Optional<Software> found = Optional.empty();
    private volatile Optional<DurabilityReport> durability = Optional.empty();

    public SoftwareSurvey(Home home, Waiting waiting) {
        this.home = home;
        this.waiting = waiting;
        due = waiting.deadline(Duration.ZERO);
        firstAnswers = waiting.deadline(FIRST_ANSWERS);
    }

    /** Empty until each database has answered since the server's start. */
    public Optional<Software> found() {
        return found;
    }

    /** Empty unless the shared catalogs have answered at the last try. */
    public Optional<DurabilityReport> durability() {
        return durability;
    }

    /** Forgets the results, because the server may have been replaced when it answers again. */
    public void interrupt() {
        found = Optional.empty();
        durability = Optional.empty();
    }

    /** Runs the parts of the survey that are due. One thread calls it. */
    public void advance(Sql server, ServerSettings settings) {
        try {
            var started = server.values(QUERY_TIMEOUT, "SELECT pg_postmaster_start_time()");
            if (!started.equals(startedAt)) {
                interrupt();
                rows.clear();
                startedAt = started;
                firstAnswers = waiting.deadline(FIRST_ANSWERS);
            }
            var databases = server.values(QUERY_TIMEOUT, SoftwareQuery.DATABASES);
            rows.keySet().retainAll(new TreeSet<>(databases));
            var asksAll = due.hasPassed();
            unlogged.keySet().removeIf(database -> asksAll || !rows.containsKey(database));
            var beganNanos = waiting.ticker().nanos();
            for (var database : databases) {
                // A login that waits for a locked catalog would keep its connection slot.
                if ((asksAll || !rows.containsKey(database))
                        && !server.values(QUERY_TIMEOUT, CatalogGuard.WITH_LOCKED_CATALOG)
                                .contains(database)) {
                    ask(database, settings).ifPresent(answer -> rows.put(database, answer));
                }
            }
            if (found.isEmpty() && firstAnswers.hasPassed()) {
                databases.forEach(
                        database -> rows.putIfAbsent(database, List.of(Software.Missing.SURVEY.row(database))));
            }
            if (asksAll) {
                due = waiting.deadline(INTERVAL.plusNanos(
                        PAUSE_FACTOR * Math.min(waiting.ticker().nanos() - beganNanos, QUERY_TIMEOUT.toNanos())));
            }
            if (found.isPresent() || rows.size() == databases.size()) {
                found = Optional.of(
                        Software.of(rows.values().stream().flatMap(List::stream).toList()));
            }
            durability = DurabilityQueries.report(server, databases, unlogged);
        } catch (IOException e) {
            durability = Optional.empty();
            LOG.debug("cannot survey the databases: {}", e.getMessage());
        }
    }

    /** Empty if the database's answer says nothing about this host. */
    private Optional<List<String>> ask(String database, ServerSettings settings) {
        try (var sql = new Sql(() -> Sql.Target.catalogOf(home, settings, database), waiting.ticker())) {
            return switch (sql.ask(QUERY_TIMEOUT, connection -> rowsOf(connection, settings))) {
                case Sql.Answer.Value<List<String>>(var answer) -> {
                    DurabilityQueries.unloggedTables(sql).ifPresent(tables -> unlogged.put(database, tables));
                    yield Optional.of(answer);
                }
                case Sql.Answer.Rejected<List<String>>(var state, var why)
                when state.matches("22023|XX000|58P01|42501") -> {
                    LOG.debug("cannot survey database {}: {}", database, why);
                    // What is known of its collations stays.
                    var missing = Software.Missing.LOGIN.row(database);
                    yield Optional.of(Stream.concat(rows.getOrDefault(database, List.of()).stream(), Stream.of(missing))
                            .distinct()
                            .toList());
                }
                // Two names in another encoding than UTF-8 can look the same, and then neither is reached.
                case Sql.Answer.Rejected<List<String>>(var state, var _)
                when state.equals("3D000") && database.chars().anyMatch(letter -> letter > 127) ->
                    Optional.of(List.of());
                case Sql.Answer.Rejected<List<String>> _,
                        Sql.Answer.Unreachable<List<String>> _,
                        Sql.Answer.TimedOut<List<String>> _ -> Optional.empty();
            };
        }
    }

    private static List<String> rowsOf(Connection connection, ServerSettings settings) throws SQLException {
        var rows = new ArrayList<String>();
        Sql.values(connection, "SET jit = off; SET statement_timeout = " + QUERY_TIMEOUT.toMillis());
        // The agent starts the server without those that are missing.
        var declared = settings.cluster().parameters();
        Sql.values(
                connection,
                "SET matriarch.declared_libraries = "
                        + Quoting.literal(declared.getOrDefault("shared_preload_libraries", "") + ","
                                + declared.getOrDefault("session_preload_libraries", "")));
        for (var statement : Sql.values(connection, SoftwareQuery.STATEMENTS)) {
            try {
                rows.addAll(Sql.values(connection, statement));
            } catch (SQLException e) {
                if (!SoftwareQuery.NO_LOCALE.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
                rows.add(statement.substring(statement.lastIndexOf("missing|")));
            }
        }
        return rows;
    }
}
