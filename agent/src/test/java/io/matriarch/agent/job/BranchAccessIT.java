package io.matriarch.agent.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.postgres.JobFixture;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.job.SideJob;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What production revokes, before a branch is made and while it is open. */
final class BranchAccessIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final JobFixture cluster = new JobFixture();
    private final LocalServers.Animal primary = cluster.primary;
    private int port;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void branchBefore(String... revocations) {
        LocalServers.assertDone(cluster.backUp(BackupType.FULL));
        primary.execute("SELECT pg_create_restore_point('before')");
        primary.execute(revocations);
        cluster.archiveSegment();
        var result = cluster.until(
                        new SideJob.Branch(
                                Optional.of(RestoreSpec.to(new RecoveryTarget.RestorePoint("before"))),
                                Duration.ofHours(1),
                                Optional.empty()),
                        status -> status.result().isPresent())
                .result()
                .orElseThrow();
        assertThat(result.problem()).isEmpty();
        port = result.port().orElseThrow();
    }

    private Connection login(String role, String password) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/postgres".formatted(primary.settings().address(), port), role, password);
    }

    /** The answer, or the SQLSTATE of the refusal. */
    private String ask(String role, String password, String query) {
        try (var connection = login(role, password)) {
            return String.join(" ", Sql.values(connection, query));
        } catch (SQLException refused) {
            return String.valueOf(refused.getSQLState());
        }
    }

    private void await(String role, String password, String query, String answer) {
        Eventually.asserting(
                LIMIT, () -> assertThat(ask(role, password, query)).as(query).isEqualTo(answer));
    }

    @Test
    void aDatabaseWithAnInvalidNameIsClosedAndTheOthersOpen() throws IOException {
        primary.execute(
                "CREATE ROLE app LOGIN PASSWORD 'p'",
                "CREATE DATABASE legacy ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0");
        try (var legacy =
                new Sql(() -> Sql.Target.catalogOf(primary.home(), primary.settings(), "legacy"), System::nanoTime)) {
            legacy.values(LIMIT, "CREATE DATABASE \"café\"");
        }

        branchBefore();

        await(
                "app",
                "p",
                "SELECT datconnlimit FROM pg_database WHERE datname NOT IN ('legacy', 'postgres') AND NOT datistemplate",
                "0");
    }

    @Test
    void aBranchOpensWithoutWhatWasRevokedSince() {
        primary.execute(
                "CREATE ROLE app LOGIN SUPERUSER CREATEDB CREATEROLE BYPASSRLS PASSWORD 'p' IN ROLE pg_read_server_files",
                "CREATE ROLE staff",
                "CREATE ROLE \"Mid'dle\"",
                "CREATE ROLE expired LOGIN PASSWORD 'p'",
                "GRANT staff TO app WITH ADMIN OPTION",
                "CREATE TABLE salaries (id serial, amount int)",
                "CREATE TABLE cards (holder text, number text)",
                "CREATE TABLE \"pass'ed on\" ()",
                "CREATE TABLE lost ()",
                "CREATE TABLE moved (id serial)",
                "ALTER TABLE moved OWNER TO app",
                "CREATE FUNCTION secret() RETURNS int RETURN 1",
                "GRANT SELECT, INSERT ON salaries, lost TO app WITH GRANT OPTION",
                "GRANT SELECT (holder, number) ON cards TO app",
                "GRANT EXECUTE ON FUNCTION pg_read_file(text) TO app",
                "GRANT SELECT ON \"pass'ed on\" TO \"Mid'dle\" WITH GRANT OPTION",
                "SET ROLE \"Mid'dle\"",
                "GRANT SELECT ON \"pass'ed on\" TO app");

        branchBefore(
                "ALTER ROLE app NOSUPERUSER NOCREATEDB NOCREATEROLE NOBYPASSRLS",
                "ALTER ROLE expired VALID UNTIL '2001-01-01'",
                "REVOKE pg_read_server_files FROM app",
                "REVOKE ADMIN OPTION FOR staff FROM app",
                "REVOKE INSERT ON salaries FROM app",
                "REVOKE GRANT OPTION FOR SELECT ON salaries FROM app",
                "REVOKE SELECT (number) ON cards FROM app",
                "REVOKE EXECUTE ON FUNCTION secret FROM PUBLIC",
                "REVOKE EXECUTE ON FUNCTION pg_read_file(text) FROM app",
                "DROP TABLE lost",
                "CREATE ROLE heir",
                "ALTER TABLE moved OWNER TO heir",
                "SET ROLE \"Mid'dle\"",
                "REVOKE SELECT ON \"pass'ed on\" FROM app");

        assertThat(List.of(
                        "rolsuper OR rolcreatedb OR rolcreaterole OR rolbypassrls FROM pg_roles WHERE rolname = 'app'",
                        "pg_has_role('pg_read_server_files', 'MEMBER')",
                        "pg_has_role('staff', 'MEMBER WITH ADMIN OPTION')",
                        "has_table_privilege('salaries', 'INSERT, SELECT WITH GRANT OPTION')",
                        "has_column_privilege('cards', 'number', 'SELECT')",
                        "has_function_privilege('secret()', 'EXECUTE')",
                        "has_function_privilege('pg_read_file(text)', 'EXECUTE')",
                        "has_table_privilege('moved', 'SELECT')",
                        "has_sequence_privilege('moved_id_seq', 'USAGE')",
                        "has_table_privilege('\"pass''ed on\"', 'SELECT')"))
                .allSatisfy(revoked ->
                        assertThat(ask("app", "p", "SELECT " + revoked)).isEqualTo("f"));
        assertThat(List.of(
                        "pg_has_role('staff', 'MEMBER')",
                        "has_table_privilege('salaries', 'SELECT')",
                        "has_column_privilege('cards', 'holder', 'SELECT')",
                        "has_table_privilege('lost', 'SELECT')"))
                .allSatisfy(
                        kept -> assertThat(ask("app", "p", "SELECT " + kept)).isEqualTo("t"));
        assertThat(ask("expired", "p", "SELECT 1")).isEqualTo("28P01");
    }

    @Test
    void anOpenBranchFollowsAndAdmitsNobodyWhileProductionIsUnknown() throws Exception {
        primary.execute(
                "CREATE ROLE app LOGIN PASSWORD 'old' IN ROLE pg_read_all_settings",
                "CREATE ROLE leaver LOGIN PASSWORD 'p'",
                "CREATE ROLE holder LOGIN PASSWORD 'p'",
                "GRANT SELECT ON ledger TO app");
        branchBefore();

        try (var session = login("leaver", "p")) {
            primary.execute("DROP ROLE leaver", "ALTER ROLE app PASSWORD 'new'", "REVOKE SELECT ON ledger FROM app");
            await("app", "old", "SELECT 1", "28P01");
            await("app", "new", "SELECT count(*) FROM ledger", "42501");
            assertThat(ask("leaver", "p", "SELECT 1")).startsWith("28");
            assertThatThrownBy(() -> Sql.values(session, "SELECT 1")).isInstanceOf(SQLException.class);
        }

        // An open transaction on its own role does not hold a revocation off.
        try (var session = login("holder", "p")) {
            Sql.values(session, "BEGIN; ALTER ROLE holder PASSWORD 'mine'");
            primary.execute("ALTER ROLE holder NOLOGIN");
            await("holder", "p", "SELECT 1", "28000");
        }

        primary.server().kill();
        await("app", "new", "SELECT 1", "28000");
        LocalServers.assertDone(primary.server().startPrimary());
        await("app", "new", "SELECT 1", "1");
    }
}
