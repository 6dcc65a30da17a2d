package io.matriarch.agent.installation;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Signal;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Changes the access rules of a running server. PostgreSQL checks them before the reload, so an invalid rule locks no
 * client out.
 */
public final class AccessRulesReload {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private final Installation installation;
    private final Postmaster postmaster;
    private final Sql sql;

    public AccessRulesReload(Installation installation, Postmaster postmaster, Sql sql) {
        this.installation = installation;
        this.postmaster = postmaster;
        this.sql = sql;
    }

    /** Rewrites pg_hba.conf for the present role: some rules apply only on a primary, or only on replicas. */
    public Outcome refresh(ServerSettings settings) {
        try {
            if (!installation.refreshAccess(settings)) {
                return new Outcome.Done();
            }
            var checked = check(settings);
            postmaster.signal(Signal.HUP);
            return checked;
        } catch (IOException e) {
            return new Outcome.Failed("cannot write pg_hba.conf: " + e.getMessage());
        }
    }

    /** Has PostgreSQL check the declared rules. If it rejects them, the file gets the last accepted ones. */
    public Outcome check(ServerSettings settings) throws IOException {
        if (postmaster.running().isEmpty() || !installation.hasDeclaredAccess(settings)) {
            return new Outcome.Done();
        }
        if (!(sql.ask(QUERY_TIMEOUT, AccessRulesReload::ruleErrors)
                instanceof Sql.Answer.Value<String>(var ruleErrors))) {
            return new Outcome.Done();
        }
        installation.recordAccessCheck(settings, ruleErrors.isEmpty());
        if (ruleErrors.isEmpty()) {
            return new Outcome.Done();
        }
        if (!sql.ask(QUERY_TIMEOUT, AccessRulesReload::ruleErrors)
                .toOptional()
                .orElse("")
                .isEmpty()) {
            installation.closeAccess(settings);
        }
        return new Outcome.Failed(
                "the declared pg_hba.conf rules are not applied, because PostgreSQL rejects " + ruleErrors);
    }

    /** A hostssl rule on a server without a certificate is not an error of the file. */
    private static String ruleErrors(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("""
                        SELECT coalesce(string_agg(format('line %s: %s', line_number, error), '; '), '')
                        FROM pg_catalog.pg_hba_file_rules
                        WHERE error IS NOT NULL AND error NOT LIKE '%cannot match because SSL is disabled'
                        """)) {
            row.next();
            return row.getString(1);
        }
    }
}
