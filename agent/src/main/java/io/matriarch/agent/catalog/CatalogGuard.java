package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes {@link CatalogRepair} on a primary, and names what remains. It shares the session of {@link CatalogSync}, so the two never
 * run at once, and a repair needs no new login. One thread calls {@link #check}.
 */
public final class CatalogGuard {

    private static final Logger LOG = LoggerFactory.getLogger(CatalogGuard.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration ROUND = Duration.ofSeconds(10);
    private static final Duration AFTER_BLOCKED_LOGIN = Duration.ofMinutes(10);
    private static final int ROUNDS_PER_FULL_CHECK = 6;
    private static final String POOLER = "pooler ";

    private static final String NO_TEMPLATE = """
            SELECT 'the database template1 is missing; pg_rewind, pg_upgrade and CREATE DATABASE need it'
            WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'template1')""";

    /** Database 0 stands for shared catalogs. A lock that is only requested blocks a login too. One on a system view (OID above 10000) does not. */
    public static final String WITH_LOCKED_CATALOG = """
            SELECT DISTINCT d.datname FROM pg_lock_status() l JOIN pg_database d ON l.database IN (0, d.oid)
            WHERE l.mode = 'AccessExclusiveLock' AND (l.locktype = 'relation' AND l.relation < 10000
               OR l.locktype = 'object' AND l.classid = d.tableoid AND l.objid = d.oid)""";

    /** Not authorized, insufficient privilege, no such database, database closed. */
    private static final List<String> LOCKED_OUT = List.of("28000", "28P01", "42501", "3D000", "55000");

    private final Home home;
    private final Sql sql;
    private final ProgramRunner commands;
    private final ServerFiles files;
    private final Ticker ticker;
    private final CatalogWork work;
    private final Map<String, List<String>> problems = new TreeMap<>();
    private String fingerprint = "";
    private Deadline roundDue;
    private Deadline pooledDue;
    private int rounds;
    private volatile boolean lockedOut;

    /**
     * Null until the catalog was synchronized with the present role and settings: a rotated password must not be set
     * back.
     */
    private volatile @Nullable ServerSettings applied;

    public CatalogGuard(
            Home home, Sql sql, ProgramRunner commands, ServerFiles files, Ticker ticker, CatalogWork work) {
        this.work = work;
        this.home = home;
        this.sql = sql;
        this.commands = commands;
        this.files = files;
        this.ticker = ticker;
        roundDue = Deadline.in(Duration.ZERO, ticker);
        pooledDue = roundDue;
    }

    public void suspend() {
        applied = null;
    }

    public void resume(ServerSettings settings) {
        applied = settings;
    }

    /** Whether {@link CatalogSync} has run with these settings, and is not running. */
    public boolean isResumed(ServerSettings settings) {
        return settings.equals(applied);
    }

    /** What is wrong after this check. A server that does not answer changes nothing. */
    public List<String> check(ServerSettings settings, boolean isPrimary, boolean mayRepair) {
        var repair = new CatalogRepair(settings);
        var answer = ask(sql, connection -> Sql.values(connection, repair.fingerprintQuery()));
        if (answer instanceof Sql.Answer.Rejected<?>(var state, var why) && LOCKED_OUT.contains(state)) {
            return lockOut(why);
        }
        if (answer instanceof Sql.Answer.Value<List<String>>(var rows)) {
            if (rows.isEmpty()) {
                return lockOut("the role postgres is not a superuser");
            }
            lockedOut = false;
            if (!isPrimary) {
                problems.clear();
                fingerprint = "";
            } else if (!mayRepair || settings.equals(applied)) {
                checkPrimary(new Pass(settings, repair, mayRepair), rows.getFirst());
            }
        }
        return problems.values().stream().flatMap(List::stream).toList();
    }

    private List<String> lockOut(String why) {
        lockedOut = true;
        return List.of(
                "the agent cannot log in as superuser (%s); undo that as another superuser, or run `matriarch restart` on the primary"
                        .formatted(why));
    }

    private record Pass(ServerSettings settings, CatalogRepair repair, boolean mayRepair) {}

    private void checkPrimary(Pass pass, String found) {
        var changed = !found.equals(fingerprint);
        if (!changed && !roundDue.hasPassed()) {
            return;
        }
        fingerprint = found;
        roundDue = Deadline.in(ROUND, ticker);
        rounds++;
        if (changed
                || rounds % ROUNDS_PER_FULL_CHECK == 0
                || !problems.values().stream().allMatch(List::isEmpty)) {
            checkMaintenanceDatabase(pass);
        }
        checkNextPooledDatabase(pass);
    }

    private void checkMaintenanceDatabase(Pass pass) {
        var unrepaired = new ArrayList<String>();
        for (var plan : pass.repair().plans()) {
            var remaining = run(sql, pass, plan);
            if (remaining.isEmpty()) {
                fingerprint = "";
                return;
            }
            unrepaired.addAll(remaining.get());
        }
        problems.put("catalog", unrepaired);
        sql.ask(TIMEOUT, connection -> Sql.values(connection, NO_TEMPLATE))
                .toOptional()
                .ifPresent(found -> problems.put("template1", found));
        var refusal = logInAsReplicator(pass.settings());
        if (refusal.filter(why -> !why.contains("for database")).isPresent()) {
            run(sql, pass, pass.repair()::exemptions);
            refusal = logInAsReplicator(pass.settings());
        }
        problems.put(
                "login",
                refusal
                        .map("standbys cannot rejoin, because the replication role cannot log in: %s"::formatted)
                        .stream()
                        .toList());
    }

    /** Checks one database at a time, because each takes a new connection. */
    private void checkNextPooledDatabase(Pass pass) {
        var askers = List.copyOf(pass.settings().cluster().poolerAuthUsers().entrySet());
        problems.keySet()
                .removeIf(key -> key.startsWith(POOLER)
                        && askers.stream().noneMatch(asker -> key.equals(POOLER + asker.getKey())));
        if (!askers.isEmpty() && pooledDue.hasPassed()) {
            var asker = askers.get(Math.floorMod(rounds, askers.size()));
            if (mayBlockLogin(asker.getKey().value())) {
                return;
            }
            try (var inside = new Sql(
                    () -> Sql.Target.catalogOf(
                            home, pass.settings(), asker.getKey().value()),
                    ticker)) {
                if (inside.ask(TIMEOUT, _ -> true) instanceof Sql.Answer.TimedOut) {
                    // No timeout ends a login that waits for a lock.
                    pooledDue = Deadline.in(AFTER_BLOCKED_LOGIN, ticker);
                    return;
                }
                run(inside, pass, connection -> pass.repair().passwordLookup(connection, asker.getKey()))
                        .ifPresent(remaining -> problems.put(POOLER + asker.getKey(), remaining));
            }
        }
    }

    private boolean mayBlockLogin(String database) {
        return ask(
                        sql,
                        connection ->
                                Sql.values(connection, WITH_LOCKED_CATALOG).contains(database))
                .toOptional()
                .orElse(true);
    }

    /**
     * Returns why the login is refused. Refusals for load or a shutdown are ignored, and so are those of
     * authentication, whose rules differ for other hosts.
     */
    private Optional<String> logInAsReplicator(ServerSettings settings) {
        var self = new Upstream(
                settings.instance().value(),
                settings.address(),
                settings.cluster().port());
        try (var probe = new Sql(() -> Sql.Target.replicator(home, settings, self), ticker)) {
            return probe.ask(TIMEOUT, _ -> true) instanceof Sql.Answer.Rejected<Boolean> refusal
                            && (!refusal.state().matches("(28|53|57)...")
                                    || refusal.why().contains("for database"))
                    ? Optional.of(refusal.why())
                    : Optional.empty();
        }
    }

    /** A backend that waited for a user's lock would keep its connection slot after the timeout. */
    static <T> Sql.Answer<T> ask(Sql session, Sql.Query<T> question) {
        return session.ask(TIMEOUT, connection -> {
            Sql.values(connection, "SET lock_timeout = 200");
            try {
                return question.on(connection);
            } finally {
                if (!connection.isClosed()) {
                    Sql.values(connection, "RESET lock_timeout");
                }
            }
        });
    }

    /** What remains wrong; empty if the server did not answer. */
    private Optional<List<String>> run(Sql session, Pass pass, Sql.Query<List<SqlStep>> plan) {
        return CatalogGuard.<List<String>>ask(session, connection -> {
                    var steps = plan.on(connection);
                    if (steps.isEmpty() || (pass.mayRepair() && !pass.settings().equals(applied))) {
                        return List.of();
                    }
                    var shown = steps.stream().map(SqlStep::withoutValues).collect(Collectors.joining("; "));
                    if (!pass.mayRepair()) {
                        return List.of("needed, but not run during pause --hands-off: " + shown);
                    }
                    LOG.warn("restoring what Matriarch needs: {}", shown);
                    // Users' event triggers must not hold up this session.
                    Sql.values(connection, "SET session_replication_role = replica");
                    var done = new ArrayList<SqlStep>();
                    var failures = SqlStep.execute(connection, steps, done::add);
                    work.repaired(done);
                    Sql.values(connection, "RESET session_replication_role");
                    return failures.stream()
                            .map(failure -> "cannot repair " + failure.sentence())
                            .toList();
                })
                .toOptional();
    }

    /** Before a start as primary. Single-user mode needs no login, and goes on after a statement that fails. */
    public void regainAccess(Programs programs) throws IOException {
        if (!lockedOut) {
            return;
        }
        var input = home.directory().resolve("regain-access.sql");
        files.write(input, """
                UPDATE pg_authid SET rolname = 'postgres' WHERE rolname = session_user AND to_regrole('postgres') IS NULL
                ALTER ROLE postgres LOGIN SUPERUSER
                CREATE DATABASE postgres TEMPLATE template0
                ALTER DATABASE postgres ALLOW_CONNECTIONS true
                """);
        LOG.warn("restoring the role and the database postgres in single-user mode");
        var ran = commands.runWhileActive(
                List.of(
                        programs.of("postgres").toString(),
                        "--single",
                        "-D",
                        home.data().toString(),
                        "--synchronous_commit=local",
                        "--default_transaction_read_only=off",
                        "--exit_on_error=off",
                        "--statement_timeout=0",
                        "--session_preload_libraries=",
                        "--local_preload_libraries=",
                        "template0"),
                input,
                CatalogSync.STATEMENT_TIMEOUT);
        Files.delete(input);
        lockedOut = false;
        if (!(ran instanceof ProgramRunner.Result.Exited exited && exited.succeeded())) {
            LOG.warn("single-user mode failed: {}", ran);
        }
    }
}
