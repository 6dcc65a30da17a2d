package io.matriarch.agent.sql;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.report.DatabaseObjectsReport.Shortfall;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A statement of a plan, and what it is for.
 *
 * @param object such as {@code role app}
 */
public record SqlStep(String object, String statement) {

    /** The SQLSTATEs for an extension whose files are missing. */
    private static final List<String> NOT_INSTALLED = List.of("0A000", "58P01");

    /** The condition name of the first of them. */
    private static final String TOO_OLD = "feature_not_supported";

    /** A statement that fails, so that the report says why something is not as declared. */
    public static SqlStep refusal(String object, String why) {
        return refusal(object, "raise_exception", why);
    }

    /** The same for a feature that needs at least that major version. */
    public static SqlStep refusal(String object, String what, int since) {
        return refusal(object, TOO_OLD, "%s requires PostgreSQL %d or later".formatted(what, since));
    }

    private static SqlStep refusal(String object, String condition, String why) {
        var body = "BEGIN RAISE %s USING MESSAGE = %s; END".formatted(condition, Quoting.literal(why));
        return new SqlStep(object, "DO " + Quoting.literal(body));
    }

    /** Executes all steps, also after a failure, and returns the failures. */
    public static List<Shortfall> execute(Connection connection, List<SqlStep> steps) throws SQLException {
        return execute(connection, steps, _ -> {});
    }

    /** The same, telling {@code done} of each that has succeeded. */
    public static List<Shortfall> execute(Connection connection, List<SqlStep> steps, Consumer<SqlStep> done)
            throws SQLException {
        var failures = new ArrayList<Shortfall>();
        for (var step : steps) {
            try (var statement = connection.createStatement()) {
                statement.setEscapeProcessing(false);
                statement.execute(step.statement());
                done.accept(step);
            } catch (SQLException e) {
                if (connection.isClosed()) {
                    throw e;
                }
                var why = Sql.LOCK_NOT_AVAILABLE.equals(e.getSQLState())
                        ? "a statement in database %s timed out waiting for a lock that another transaction holds; see pg_locks"
                                .formatted(connection.getCatalog())
                        : Sql.firstLine(e);
                failures.add(Shortfall.of(step.object(), why, step.needsInstallation(e)));
            }
        }
        return failures;
    }

    public boolean createsExtension() {
        return statement.startsWith("CREATE EXTENSION");
    }

    /** For other statements the same codes mean errors that no installation would fix. */
    private boolean needsInstallation(SQLException refusal) {
        return (createsExtension() || statement.contains(TOO_OLD))
                && NOT_INSTALLED.contains(String.valueOf(refusal.getSQLState()));
    }

    /** The statement up to its first value, which may be a password, or up to the start of a user's SQL. */
    public String withoutValues() {
        var shown = statement.split("( E)?'|\n", 2)[0].strip();
        return shown.equals(statement) ? shown : shown + " ...";
    }

    /** Prints no statement: it may hold the verifier of a password. */
    @Override
    public String toString() {
        return object;
    }
}
