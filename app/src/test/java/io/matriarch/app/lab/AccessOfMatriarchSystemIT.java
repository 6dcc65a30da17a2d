package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A database's owner plants code, and every log is turned on. Then Matriarch applies, rotates passwords, backs up, drills, checks, branches
 * and switches over. A major upgrade, a restore and pg_exporter are not covered.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class AccessOfMatriarchSystemIT {

    /** Every password and passphrase below has it. */
    private static final String SECRET = "t0psecret";

    /** The error of the planted code when it runs with other rights than its owner's. It also fails the statement, which the command or `list` then reports. */
    private static final String CAUGHT = "PLANTED CODE RAN AS";

    /** Shadows each of the catalog's functions, operators and relations that can be shadowed, in a path that has pg_catalog last. */
    private static final String PLANT = """
            create function public.caught() returns bool immutable language plpgsql set search_path = pg_catalog as $$ begin
                if current_user not in ('app', 'former') and current_user !~ '^(matriarch_drill|dropped)_'
                    or (select rolsuper from pg_roles where rolname = current_user) then
                    raise exception using message = 'PLANTED CODE ' || 'RAN AS ' || current_user;
                end if;
                return true;
            end $$;
            create schema trap;
            grant usage on schema trap to public;
            do $do$ declare r record; begin
                for r in select proname, pg_get_function_identity_arguments(oid) arguments from pg_proc
                         where pronamespace = 'pg_catalog'::regnamespace and prokind = 'f' and proargmodes is null
                         and proname ~ '^(pg_|has_|to_reg|current_|set_config|format|quote_|concat|lower|array_|now)' loop
                    begin
                        execute format('create function trap.%I(%s) returns bool language sql as $$ select public.caught() $$', r.proname, r.arguments);
                    exception when others then null; end;
                end loop;
                for r in select relname from pg_class where relnamespace = 'pg_catalog'::regnamespace and relkind in ('r', 'v') loop
                    begin
                        execute format('create view trap.%1$I as select * from pg_catalog.%1$I where public.caught()', r.relname);
                    exception when others then null; end;
                end loop;
                for r in select a, b from unnest('{oid,int4,name,text,"\\"char\\""}'::regtype[]) a, unnest('{oid,int4,name,text}'::regtype[]) b loop
                    execute format('create function public.same(%s, %s) returns bool language sql as $$ select public.caught() $$', r.a, r.b);
                    execute format('create operator public.= (leftarg = %s, rightarg = %s, function = same)', r.a, r.b);
                end loop;
            end $do$;
            grant select on all tables in schema trap to public;
            create function public.key(int) returns int immutable language sql as 'select case when public.caught() then $1 end';
            create table public.orders as select pg_catalog.generate_series(1, 100) n;
            create index on public.orders (public.key(n));
            create view public.overview as select * from public.orders where public.caught();
            create schema matriarch;
            grant usage on schema matriarch to public;
            create type public.answer as (name text, secret text);
            create function public.folded() returns public.answer immutable language plpgsql as 'begin perform public.caught(); return null; end';
            create function matriarch.password_of(text) returns public.answer language sql as 'select public.folded()';
            create function public.verify_heapam(relation oid, on_error_stop bool, check_toast bool, skip text,
                out blkno bigint, out offnum int, out attnum int, out msg text) returns setof record language sql
                as $$ select 0::bigint, 0, 0, '' where not public.caught() $$;
            alter database shop set debug_print_parse = on;
            alter database shop set search_path = trap, public, pg_catalog""";

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxam", "10.97.90"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("agent");
        lab.close();
    }

    @Test
    void noCodeOfAUserRunsWithOurRightsAndNoSecretReachesALog() throws Exception {
        lab.build("", site.hosts());
        Programs.output(List.of("install", "-d", "-o", Account.unprivileged().name(), repository()));
        lab.files()
                .write(
                        lab.files().inventory().resolveSibling("shop.sql"),
                        "create table tokens as select '%s-baseline'::text token;".formatted(SECRET));
        apply("first", "{ name: former, password: %s-former }".formatted(SECRET), "false", "");
        execute("app", SECRET + "-first", PLANT);
        execute("app", SECRET + "-first", "grant create on schema public to former");
        execute("former", SECRET + "-former", """
                create function public.definer() returns bool security definer language sql as 'select public.caught()'""");
        assertThat(site.sql("select slot_name from pg_create_physical_replication_slot('theirs', true)"))
                .isEqualTo("theirs");
        lab.shell(
                1,
                "%s/psql -h %s -XAtc \"select pg_catalog.pg_create_logical_replication_slot('changes', 'pgoutput')\" shop"
                        .formatted(AdoptionLab.BIN, site.home(1).resolve("sockets")));

        // The planted lookup function cannot be replaced, so this apply fails, and PgBouncer finds that function.
        write("second", "{ name: former, state: absent }", "true", "schemas: [ reports ]");
        assertThat(lab.matriarch("apply", lab.files().inventory().toString(), "--timeout", "60s")
                        .output())
                .contains("auth_query function");
        lab.await("a lookup", () -> refusalOf("nobody").contains("no such user"));
        execute("app", SECRET + "-second", "select public.definer()");
        lab.shell(
                1,
                "%s/psql -h %s -XAtc 'drop function matriarch.password_of' shop"
                        .formatted(AdoptionLab.BIN, site.home(1).resolve("sockets")));
        apply("third", "{ name: former, state: absent }", "true", "schemas: [ reports ]");

        site.run("rotate", site.name());
        site.run("backup", site.name());
        site.run("drill", site.name());
        site.run("check", site.name());
        site.run("branch", "create", site.name());
        site.run("switchover", site.name());
        site.awaitStandbys();
        assertThat(site.run("apply", lab.files().inventory().toString(), "--dry-run"))
                .doesNotContain(CAUGHT);

        assertThat(site.run("list", site.name()) + site.run("events", site.name(), "--output=json"))
                .doesNotContain(CAUGHT, SECRET);
        var logs = lab.files().contents().stream()
                .filter(file -> file.toString().matches(".*\\.(log|csv)"))
                .toList();
        assertThat(logs).anyMatch(file -> AdoptionLab.read(file).contains("AUDIT: SESSION"));
        for (var file : logs) {
            assertThat(AdoptionLab.read(file)
                            .lines()
                            .filter(AccessOfMatriarchSystemIT::tellsTooMuch)
                            .limit(3))
                    .as(file.toString())
                    .isEmpty();
        }
        for (var host : site.hosts()) {
            var statements = site.sql(host, "select query from monitor.pg_stat_statements");
            assertThat(statements).containsIgnoringCase("select");
            assertThat(statements.lines().filter(AccessOfMatriarchSystemIT::tellsTooMuch))
                    .isEmpty();
        }
    }

    private static boolean tellsTooMuch(String line) {
        return List.of(CAUGHT, SECRET, "SCRAM-SHA-256$4096").stream().anyMatch(line::contains);
    }

    private void apply(String password, String former, String authQuery, String ofShop) {
        write(password, former, authQuery, ofShop);
        site.run("apply", lab.files().inventory().toString());
    }

    private void write(String password, String former, String authQuery, String ofShop) {
        var hosts = site.group("", "pg_role: replica", "").replaceFirst("(?s)vars: .*", "vars:\n");
        var variables = """
                pg_cluster: pg-shop
                pg_defaults: pigsty
                pg_conf: tiny.yml
                pg_libs: pg_stat_statements, auto_explain, pgaudit
                pg_parameters:
                  shared_buffers: 32MB
                  log_statement: all
                  log_min_duration_statement: 0
                  log_min_duration_sample: 0
                  log_transaction_sample_rate: 1
                  log_parameter_max_length: -1
                  log_parameter_max_length_on_error: -1
                  log_connections: 'on'
                  log_error_verbosity: verbose
                  auto_explain.log_min_duration: 0
                  pg_stat_statements.track: all
                  pg_stat_statements.track_utility: 'on'
                  pgaudit.log: all
                  pgaudit.log_parameter: 'on'
                pg_admin_password: %1$s-admin-%2$s
                patroni_password: %1$s-rest
                pg_ldap_bind_password: %1$s-ldap-%2$s
                pgbouncer_auth_query: %4$s
                pgbackrest_method: local
                pgbackrest_repo: { local: { path: %6$s, cipher_type: aes-256-cbc, cipher_pass: %1$s-cipher } }
                pg_drill_assertions: [ { database: shop, sql: 'select pg_catalog.count(*) > 0 from public.overview' } ]
                pg_hba_rules:
                  - { user: 'app,former', addr: intra }
                  - rules: [ 'host all nobody 192.0.2.0/24 ldap ldapserver=127.0.0.1 ldapbasedn=o=x ldapbinddn=cn=x' ]
                pg_users: [ { name: app, password: %1$s-%2$s, roles: [ dbrole_admin ] }, %3$s ]
                pg_databases: [ { name: shop, owner: app, baseline: shop.sql, extensions: [ amcheck ], %5$s } ]
                """.formatted(SECRET, password, former, authQuery, ofShop, repository());
        lab.files().write(lab.files().inventory(), "all:\n  children:\n" + hosts + variables.indent(8));
    }

    private void execute(String user, String password, String sql) throws SQLException {
        try (var connection = DriverManager.getConnection(url(5432), user, password);
                var statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private String refusalOf(String user) {
        try (var _ = DriverManager.getConnection(url(6432), user, "wrong")) {
            return "";
        } catch (SQLException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private String repository() {
        return lab.files().root().resolve("repository").toString();
    }

    private String url(int port) {
        return "jdbc:postgresql://%s:%d/shop".formatted(site.address(), port);
    }
}
