package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.orchestrator.inventory.Inventories;
import org.junit.jupiter.api.Test;

class RoleDropIT {

    private static final String HEIRS =
            "SELECT string_agg(regexp_replace(rolname, '_\\d+$', ''), ' ' ORDER BY 1) FROM pg_roles WHERE rolname ~ '^dropped_'";

    @Test
    void whatADroppedRoleOwnsGainsNoRights() {
        var declared = Inventories.orders(
                "pg_users: [{ name: former, state: absent }, { name: idle, state: absent }, { name: limited, state: absent }]");
        try (var herd = LocalServers.of(1, "", declared.spec().settings(), declared.passwords())) {
            herd.bootstrap(1);
            var primary = herd.member(1);
            var settings = primary.settings().cluster();
            primary.execute("""
                    CREATE ROLE former; CREATE ROLE idle; CREATE ROLE limited;
                    CREATE TABLE accounts AS SELECT generate_series(1, 100) tenant;
                    ALTER TABLE accounts ENABLE ROW LEVEL SECURITY;
                    CREATE POLICY some_rows ON accounts USING (tenant <= 10);
                    CREATE POLICY one_row ON accounts AS RESTRICTIVE TO limited USING (tenant = 1);
                    GRANT SELECT ON accounts TO PUBLIC;
                    GRANT CREATE ON SCHEMA public TO former, idle, limited;
                    CREATE SCHEMA app;
                    GRANT ALL ON SCHEMA app TO former;
                    CREATE SCHEMA ext;
                    CREATE EXTENSION citext SCHEMA ext;
                    GRANT USAGE ON SCHEMA ext TO former;
                    SET ROLE former;
                    CREATE TABLE app.names (name ext.citext PRIMARY KEY, alias_of ext.citext REFERENCES app.names);
                    CREATE TABLE app.parent (id int PRIMARY KEY);
                    CREATE TABLE app.child (id int REFERENCES app.parent);
                    CREATE FUNCTION who() RETURNS name SECURITY DEFINER LANGUAGE sql AS 'SELECT current_user';
                    CREATE VIEW overview AS TABLE accounts;
                    SET ROLE limited;
                    CREATE VIEW narrow AS TABLE accounts""");

            assertThat(primary.apply(settings, primary.drops(settings)).toString())
                    .contains("role limited", "a restrictive policy on public.accounts")
                    .doesNotContain("role former", "role idle");
            assertThat(primary.query("SELECT who()")).matches("dropped_former_\\d+");
            assertThat(primary.query("SELECT count(*) FROM overview")).isEqualTo("10");
            assertThat(primary.query("SELECT count(*) FROM narrow")).isEqualTo("1");

            primary.execute("INSERT INTO app.parent VALUES (1)", "INSERT INTO app.child VALUES (1)");
            primary.execute("INSERT INTO app.names VALUES ('Ann', NULL), ('Annie', 'ann')");

            var heir = "dropped_limited_" + primary.query("SELECT 'limited'::regrole::oid");
            primary.execute("DROP VIEW narrow", "GRANT pg_read_all_data TO " + heir);
            assertThat(primary.server().converge().toString()).contains(heir, "has rights or members");

            primary.execute("DROP ROLE " + heir);
            LocalServers.assertDone(primary.server().converge());
            assertThat(primary.drops(settings)).isEmpty();
            assertThat(primary.query(HEIRS)).isEqualTo("dropped_former");
        }
    }
}
