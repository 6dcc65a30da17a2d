package io.matriarch.agent.job;

import io.matriarch.agent.sql.Sql;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps revoked on a branch what production has revoked. While production's state is not known, no user logs in. */
final class BranchAccess implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BranchAccess.class);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /** Long enough for a restart of the member. */
    private static final Duration UNKNOWN_FOR = Duration.ofSeconds(10);

    private static final Duration BETWEEN_COMPARISONS = Duration.ofSeconds(10);

    /** Comparing privileges takes at most a tenth of the time. */
    private static final int REST_FACTOR = 10;

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    static final String MAINTENANCE = "template1";

    private final JobRun run;
    private final BranchSource production;
    private Deadline trustedUntil;
    private Deadline nextComparison;
    private boolean locked;

    BranchAccess(JobRun run) {
        this.run = run;
        production = new BranchSource(run);
        trustedUntil = run.host().waiting().deadline(UNKNOWN_FOR);
        nextComparison = run.host().waiting().deadline(Duration.ZERO);
    }

    /** Requires a fresh comparison with production, as before the branch opens. */
    void distrust() {
        trustedUntil = run.host().waiting().deadline(Duration.ZERO);
        nextComparison = trustedUntil;
    }

    /**
     * @param control a session on the branch
     * @param sessions opens another in a database of the branch
     * @throws IOException if the branch could not be changed; it must not stay open then
     */
    void enforce(Sql control, Function<String, Sql> sessions) throws IOException {
        try {
            var roles = production.roles();
            if (!locked) {
                followRoles(control, roles);
            }
            if (locked || nextComparison.hasPassed()) {
                followPrivileges(control, sessions);
            }
            if (locked) {
                followRoles(control, production.roles());
                LOG.info("branch {} accepts logins again", run.directory().id());
            }
            locked = false;
            trustedUntil = run.host().waiting().deadline(UNKNOWN_FOR);
        } catch (BranchSource.Unknown unknown) {
            if (trustedUntil.hasPassed()) {
                execute(control, BranchRoles.lock(roles(control)));
                if (!locked) {
                    LOG.warn(
                            "branch {} refuses logins until production's roles are known: {}",
                            run.directory().id(),
                            unknown.getMessage());
                }
                locked = true;
            }
        }
    }

    private static void followRoles(Sql control, BranchRoles.Catalog allowed) throws IOException {
        execute(control, BranchRoles.plan(roles(control), allowed));
    }

    private void followPrivileges(Sql control, Function<String, Sql> sessions) throws IOException {
        var before = run.elapsed();
        try (var from = production.connect();
                var to = sessions.apply(MAINTENANCE)) {
            BranchPrivileges.SHARED.follow(from, to);
        }
        var limits = production.databases();
        var open = control.values(
                QUERY_TIMEOUT,
                "SELECT oid || ' ' || datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2");
        var own = control.ask(QUERY_TIMEOUT, BranchSource::databases).orThrow();
        for (var row : open) {
            var oidAndName = row.split(" ", 2);
            var database = oidAndName[1];
            // Production's privileges cannot be matched to a name that is invalid in the catalog's encoding.
            var isInvalid = database.indexOf(REPLACEMENT_CHARACTER) >= 0;
            var limit = isInvalid ? Integer.valueOf(0) : limits.get(database);
            if (limit != null && (isInvalid || !limit.equals(own.get(database)))) {
                control.values(QUERY_TIMEOUT, setLimit(Long.parseLong(oidAndName[0]), limit));
            }
            var inProduction = limit == null || limit == 0 ? Optional.<Sql>empty() : production.connect(database);
            if (inProduction.isPresent()) {
                try (var from = inProduction.get();
                        var to = sessions.apply(database)) {
                    BranchPrivileges.IN_DATABASE.follow(from, to);
                }
            }
        }
        var rest = run.elapsed().minus(before).multipliedBy(REST_FACTOR);
        nextComparison = run.host().waiting().deadline(Collections.max(List.of(BETWEEN_COMPARISONS, rest)));
    }

    private static String setLimit(long database, int limit) {
        return """
    DO $$ DECLARE name text; BEGIN
        FOR name IN SELECT datname FROM pg_database WHERE oid = %1$d AND datconnlimit <> %2$d LOOP
            EXECUTE format('ALTER DATABASE %%I CONNECTION LIMIT %2$d', name);
        END LOOP;
    END $$""".formatted(database, limit);
    }

    private static BranchRoles.Catalog roles(Sql branch) throws IOException {
        return branch.ask(QUERY_TIMEOUT, connection -> BranchRoles.read(connection, true))
                .orThrow();
    }

    private static void execute(Sql branch, List<String> statements) throws IOException {
        for (var statement : statements) {
            branch.values(QUERY_TIMEOUT, statement);
        }
    }

    @Override
    public void close() {
        production.close();
    }
}
