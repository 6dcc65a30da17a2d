package io.matriarch.agent.activity;

import io.matriarch.agent.catalog.CatalogGuard;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Short sessions as the superuser on the local server. Each is opened for one query, so that it holds no connection slot in between. */
public record InspectedServer(Home home, ServerSettings settings, Ticker ticker) {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    /** The server ends a statement before this side gives up. */
    private static final String LIMITS = " -c statement_timeout=3s -c lock_timeout=500ms";

    private static final Pattern WAITING_LOGIN =
            Pattern.compile(" (\\S+) \\S+ (?:initializing|authentication|startup) waiting$");

    private static final String TOO_MANY_CONNECTIONS = "53300";

    /** In {@code postgres}, or in {@code template1} while a lock keeps logins out of that. */
    <T> T ask(Sql.Query<T> query) throws IOException {
        var blocked = withWaitingLogin();
        var usual = Sql.Target.superuser(home, settings);
        var open = Stream.concat(
                        Stream.of(usual.database()), usual.fallbacks().stream().limit(1))
                .filter(database -> !blocked.contains(database))
                .findFirst()
                .orElseThrow(() -> new IOException("PostgreSQL: logins wait for a lock on a shared catalog"));
        return ask(usual.withDatabase(open), query);
    }

    /** Such a backend outlives its client, and only its title shows it. Another attempt would take another connection slot. */
    private List<String> withWaitingLogin() {
        var processes = new ServerProcesses(home.data(), new Waiting(ticker, Pause.real()));
        return processes.postmaster().stream()
                .flatMap(postmaster -> processes.childrenOf(postmaster).stream())
                .flatMap(child -> WAITING_LOGIN
                        .matcher(ServerProcesses.title(child.pid()))
                        .results())
                .map(login -> login.group(1))
                .toList();
    }

    /** @param locked the result of {@link #withLockedCatalog} */
    <T> T askIn(String database, List<String> locked, Sql.Query<T> query) throws IOException {
        if (locked.contains(database)) {
            throw new IOException("a transaction locks the database or one of its catalogs");
        }
        return ask(Sql.Target.catalogOf(home, settings, database), query);
    }

    /** No timeout ends a login to these databases, so each attempt would leave a backend behind. */
    static List<String> withLockedCatalog(Connection connection) throws SQLException {
        return Sql.values(connection, CatalogGuard.WITH_LOCKED_CATALOG);
    }

    /** A WAL sender runs SQL too, and does not count towards {@code max_connections}. */
    private <T> T ask(Sql.Target usual, Sql.Query<T> query) throws IOException {
        var target = usual.withOptions(usual.options() + LIMITS);
        var answer = once(target, query);
        if (answer instanceof Sql.Answer.Rejected<T>(var state, var _) && state.equals(TOO_MANY_CONNECTIONS)) {
            answer = once(target.forReplication(), query);
        }
        var problem = "PostgreSQL: " + answer.problem();
        return answer.toOptional().orElseThrow(() -> new IOException(problem));
    }

    private <T> Sql.Answer<T> once(Sql.Target target, Sql.Query<T> query) {
        try (var sql = new Sql(() -> target, ticker)) {
            return sql.ask(TIMEOUT, query);
        }
    }
}
