package io.matriarch.agent.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two servers stand for production and its branch, so that {@code -Dpostgres.bin} may name any version. */
final class BranchRolesIT {

    private static final String[] SHARED = {
        "CREATE ROLE staff",
        "CREATE ROLE lead",
        "CREATE ROLE app LOGIN VALID UNTIL '2040-01-01 12:00:00.5+05'",
        "GRANT staff TO lead WITH ADMIN OPTION",
        "CREATE SCHEMA s AUTHORIZATION app",
        "CREATE FUNCTION s.f() RETURNS int SECURITY DEFINER RETURN 1",
        "ALTER FUNCTION s.f OWNER TO app",
        "CREATE VIEW s.v AS SELECT 1",
        "GRANT ALL ON s.v TO app",
        "CREATE FOREIGN DATA WRAPPER w",
        "CREATE SERVER far FOREIGN DATA WRAPPER w",
        "ALTER SERVER far OWNER TO app",
        "GRANT USAGE ON FOREIGN DATA WRAPPER w TO app",
        "GRANT CREATE ON TABLESPACE pg_default TO app",
        "SET ROLE lead",
        "GRANT staff TO app"
    };

    private static final String HAS_ANY = """
        SELECT pg_has_role('app', 'staff', 'MEMBER') OR has_schema_privilege('app', 's', 'USAGE')
            OR has_table_privilege('app', 's.v', 'SELECT') OR has_server_privilege('app', 'far', 'USAGE')
            OR has_foreign_data_wrapper_privilege('app', 'w', 'USAGE') OR has_language_privilege('app', 'plpgsql', 'USAGE')
            OR has_tablespace_privilege('app', 'pg_default', 'CREATE') OR has_database_privilege('app', 'postgres', 'TEMP')
            OR (SELECT prosecdef FROM pg_proc WHERE proname = 'f')""";

    @Test
    void onePassRevokesEveryKindOfGrantAndLeavesNothingToDo() throws Exception {
        try (var herd = LocalServers.of(2)) {
            var production = herd.member(1);
            var branch = herd.member(2);
            for (var seq = 1; seq <= 2; seq++) {
                herd.bootstrap(seq);
                herd.member(seq).execute(SHARED);
            }
            production.execute(
                    "ALTER ROLE app VALID UNTIL '2030-01-01 12:00:00.5+05'",
                    "REASSIGN OWNED BY app TO lead",
                    "DROP OWNED BY app",
                    "REVOKE USAGE ON LANGUAGE plpgsql FROM PUBLIC",
                    "REVOKE TEMP ON DATABASE postgres FROM PUBLIC",
                    "SET ROLE lead",
                    "REVOKE staff FROM app");
            assertThat(branch.query(HAS_ANY)).isEqualTo("t");

            branch.execute(plan(production, branch).toArray(String[]::new));
            followPrivileges(production, branch);

            assertThat(branch.query(HAS_ANY)).isEqualTo("f");
            assertThat(plan(production, branch)).isEmpty();
        }
    }

    private static List<String> plan(LocalServers.Animal production, LocalServers.Animal branch) throws SQLException {
        try (var from = production.superuser();
                var to = branch.superuser()) {
            return BranchRoles.plan(BranchRoles.read(to, true), BranchRoles.read(from, true));
        }
    }

    private static void followPrivileges(LocalServers.Animal production, LocalServers.Animal branch)
            throws IOException {
        for (var privileges : BranchPrivileges.values()) {
            try (var from = session(production);
                    var to = session(branch)) {
                privileges.follow(from, to);
            }
        }
    }

    private static Sql session(LocalServers.Animal server) {
        return new Sql(() -> Sql.Target.superuser(server.home(), server.settings()), Ticker.system());
    }
}
