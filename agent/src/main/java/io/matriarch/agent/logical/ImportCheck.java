package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkFinding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Finds all that stands in the way of an import. It changes nothing on either side. */
final class ImportCheck {

    private static final int OLDEST = 12;
    private static final String THIS_DATABASE = "(SELECT oid FROM pg_database WHERE datname = current_database())";

    /** Before PostgreSQL 15 there is only libc, and the column of another provider's locale has had two names. */
    private static final String LOCALE = """
            SELECT pg_encoding_to_char(encoding), format('LC_COLLATE %L LC_CTYPE %L', datcollate, datctype) || CASE coalesce(j ->> 'datlocprovider', 'c')
                WHEN 'i' THEN format(' LOCALE_PROVIDER icu ICU_LOCALE %L', coalesce(j ->> 'datlocale', j ->> 'daticulocale'))
                WHEN 'b' THEN format(' LOCALE_PROVIDER builtin BUILTIN_LOCALE %L', j ->> 'datlocale') ELSE '' END
            FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()""";

    private static final String SETTINGS = """
            SELECT CASE setrole WHEN 0 THEN '' ELSE 'role ' || pg_get_userbyid(setrole) || ': ' END || setting FROM pg_db_role_setting, unnest(setconfig) setting
            WHERE setdatabase =\s""" + THIS_DATABASE;

    private final ImportPlan plan;
    private final Publication publication;
    private final Scope scope;
    private final Login login;
    private final ImportTarget target;
    private final List<LinkFinding> found = new ArrayList<>();
    private List<String> owners = List.of();
    private boolean needsSuperuser;

    ImportCheck(Publication publication, Login login, ImportTarget target) {
        this.plan = target.imported().plan();
        this.publication = publication;
        this.scope = publication.scope();
        this.login = login;
        this.target = target;
    }

    /** The roles that own the source's objects, once it has run. */
    List<String> owners() {
        return owners;
    }

    /** Whether the schema is restored by a superuser. Without an obstacle, all owners are trusted then. */
    boolean needsSuperuser() {
        return needsSuperuser;
    }

    List<LinkFinding> run(Session source) throws IOException {
        var version = source.version();
        if (version < OLDEST) {
            return List.of(LinkFinding.obstacle(
                    "the source runs PostgreSQL %d, and an import needs %d or later".formatted(version, OLDEST)));
        }
        ofSourceServer(source);
        ofSourceTables(source);
        found.addAll(publication.obstacles(source, version));
        try (var admin = target.admin()) {
            if (version > admin.version()) {
                found.add(LinkFinding.obstacle(
                        "the source runs PostgreSQL %d, which is newer than this cluster's".formatted(version)));
            }
            ofTarget(source, admin);
            ofRoles(source, admin);
            ofExtensions(source, admin);
        } catch (Session.Failure failed) {
            if (!failed.is(ImportWork.NO_DATABASE)) {
                throw failed;
            }
            found.add(LinkFinding.obstacle(
                    "this cluster has no database %s; declare it in pg_databases with its owner, apply, and check again"
                            .formatted(plan.source().database())));
        }
        return List.copyOf(found);
    }

    /** Owners can have come or gone since the check. Fails for an obstacle in what the copy will restore. */
    void repeatIn(Session snapshot, Session admin) throws IOException {
        ofRoles(snapshot, admin);
        found.addAll(unreplicated(snapshot));
        requireNone(found);
    }

    static void requireNone(List<LinkFinding> findings) throws IOException {
        var obstacle = findings.stream().filter(LinkFinding::blocks).findFirst();
        if (obstacle.isPresent()) {
            throw new IOException(
                    obstacle.get().lines().limit(4).map(String::strip).collect(Collectors.joining(" ")));
        }
    }

    private void add(List<String> objects, String message, String statement) {
        Publication.add(found, objects, message, statement);
    }

    private void warn(List<String> names, String message) {
        if (!names.isEmpty()) {
            var some = names.stream().sorted().distinct().limit(50).collect(Collectors.joining(", "));
            found.add(LinkFinding.warning(message.formatted(some)));
        }
    }

    private void ofSourceServer(Session source) throws IOException {
        if (source.holds("SELECT pg_is_in_recovery()")) {
            found.add(LinkFinding.obstacle("the source is a standby; name its primary"));
        }
        add(
                source.column("SELECT '' WHERE current_setting('wal_level') <> 'logical'"),
                "the source needs wal_level = logical, and a restart",
                "ALTER SYSTEM SET wal_level = logical%s");
        add(
                source.column(
                        "SELECT count(*) + 4 FROM pg_replication_slots HAVING count(*) >= current_setting('max_replication_slots')::int"),
                "the source has no free replication slot; raise the limit, and restart it",
                "ALTER SYSTEM SET max_replication_slots = %s");
        try (var replication = login.openForReplication()) {
            replication.execute("IDENTIFY_SYSTEM");
        } catch (IOException refused) {
            found.add(LinkFinding.obstacle(
                    "the role cannot replicate (%s); a managed service has a role for that, and elsewhere run"
                            .formatted(refused.getMessage()),
                    "ALTER ROLE %s REPLICATION"
                            .formatted(Quoting.identifier(plan.source().user()))));
        }
        add(
                source.column("""
                SELECT DISTINCT format('%%I TO %%I', pg_get_userbyid(owner), current_user) FROM (SELECT relowner FROM %s t
                UNION SELECT datdba FROM pg_database WHERE datname = current_database()) o (owner) WHERE NOT pg_has_role(owner, 'USAGE')""".formatted(scope.relations("rpS"))),
                "the role has to own the database and all its tables at the source; change their owner, or run",
                "GRANT %s");
        add(source.column("""
                SELECT format('USAGE ON SCHEMA %%s TO %%I', oid::regnamespace, current_user) FROM %s n WHERE NOT has_schema_privilege(oid, 'USAGE')
                UNION ALL SELECT format('CREATE ON DATABASE %%I TO %%I', current_database(), current_user) WHERE NOT has_database_privilege(current_database(), 'CREATE')
                UNION ALL SELECT format('EXECUTE ON FUNCTION %%s TO %%I', oid::regprocedure, current_user) FROM pg_proc
                    WHERE proname = 'pg_logical_emit_message' AND NOT has_function_privilege(oid, 'EXECUTE')""".formatted(scope.schemas())), "the role lacks privileges at the source", "GRANT %s");
        add(
                source.column(
                        "SELECT quote_ident(current_user) WHERE EXISTS (SELECT FROM %s t WHERE row_security_active(oid))"
                                .formatted(scope.tables())),
                "row security would hide rows from the role at the source",
                "ALTER ROLE %s BYPASSRLS");
        warn(
                source.column(
                        "SELECT 'its disk is full' WHERE coalesce(current_setting('max_slot_wal_keep_size', true), '-1') = '-1'"),
                "if this cluster stops following, the slot retains WAL at the source until %s");
        try {
            new SourceFence(login, List.of(), target.host()).check(source);
        } catch (IOException refused) {
            found.add(LinkFinding.warning("a switch would be refused now: " + refused.getMessage()));
        }
    }

    private void ofSourceTables(Session source) throws IOException {
        found.addAll(unreplicated(source));
        add(
                source.column("""
                SELECT format('%%s DROP CONSTRAINT %%I', conrelid::regclass, conname) FROM pg_constraint
                WHERE contype = 'f' AND conrelid IN (SELECT oid FROM %1$s t) AND confrelid NOT IN (SELECT oid FROM %1$s t)
                AND confrelid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')""".formatted(scope.relations("rp"))),
                "these foreign keys refer to a table that is skipped; skip their tables too, or run",
                "ALTER TABLE %s");
        add(
                source.column("""
                SELECT DISTINCT format('%%s TO %%s', t.oid::regclass, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END)
                FROM %s t, aclexplode(relacl) WHERE grantor <> relowner""".formatted(scope.relations("rpvmS"))),
                "these grants were not made by the owner, so only a superuser could restore them; revoke them, and as the owner run",
                "GRANT <privileges> ON %s");
        if (!plan.skippedSchemas().contains("matriarch")
                && source.holds("SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = 'matriarch')")) {
            found.add(LinkFinding.obstacle(
                    "the schema matriarch is this cluster's own; rename it, or leave it out with --skip-schema",
                    "ALTER SCHEMA matriarch RENAME TO <another name>"));
        }
        warn(
                source.column("""
                SELECT pg_describe_object(classid, objid, 0) FROM (SELECT tableoid, oid, relacl FROM pg_class UNION ALL SELECT tableoid, oid, proacl FROM pg_proc) o (classid, objid, acl)
                LEFT JOIN pg_init_privs ON (classoid, objoid, objsubid) = (classid, objid, 0) WHERE acl IS NOT NULL AND NOT coalesce(acl @> initprivs AND acl <@ initprivs, false)
                AND ((pg_identify_object(classid, objid, 0)).schema = 'pg_catalog' OR (classid, objid) IN (SELECT classid, objid FROM pg_depend WHERE deptype = 'e'))"""),
                "changed privileges on objects of PostgreSQL or of an extension are not copied; repeat them here: %s");
        warn(
                source.column(
                        "SELECT name FROM unnest(%s) name WHERE name NOT IN (SELECT nspname || '.' || relname FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r')"
                                .formatted(Session.array(plan.skippedTables()))),
                "--skip-table names what is no table with rows of its own, written as schema.table: %s");
        warn(source.column("""
                SELECT 'publication ' || pubname FROM pg_publication WHERE pubname !~ '^matriarch_link_'
                UNION ALL SELECT 'subscription ' || subname FROM pg_subscription WHERE subdbid = %1$s
                UNION ALL SELECT 'replication slot ' || slot_name FROM pg_replication_slots WHERE datoid = %1$s AND slot_name !~ '^matriarch_'
                UNION ALL SELECT 'tablespace ' || spcname FROM pg_tablespace WHERE oid IN (SELECT reltablespace FROM pg_class WHERE NOT relisshared)
                UNION ALL SELECT 'security labels' FROM pg_seclabel""".formatted(THIS_DATABASE)), "these are not copied: %s");
    }

    /** The tables whose rows would be left behind. An extension's table can get rows at any time, so a switch asks again. */
    List<LinkFinding> unreplicated(Session source) throws IOException {
        var left = new ArrayList<LinkFinding>();
        Publication.add(
                left,
                source.column(
                        "SELECT oid::regclass FROM %s t WHERE relpersistence = 'u'".formatted(scope.relations("r"))),
                "unlogged tables are not replicated; let them arrive empty with --skip-table, or run",
                "ALTER TABLE %s SET LOGGED");
        for (var table : source.rows("""
                SELECT nspname || '.' || relname, format('SELECT EXISTS (SELECT FROM %%s %%s)', c.oid::regclass, condition), has_table_privilege(c.oid, 'SELECT')
                FROM pg_extension, unnest(extconfig, extcondition) config (relation, condition) JOIN pg_class c ON c.oid = relation JOIN pg_namespace n ON n.oid = relnamespace
                WHERE relkind = 'r' AND n.oid IN %s AND nspname || '.' || relname <> ALL (%s)""".formatted(scope.schemas(), Session.array(plan.skippedTables())))) {
            if (!table.get(2).equals("t") || source.holds(table.get(1))) {
                left.add(LinkFinding.obstacle(
                        "%1$s belongs to an extension, so its rows are not replicated; accept that with --skip-table %1$s, and copy them yourself"
                                .formatted(table.getFirst())));
            }
        }
        return left;
    }

    private void ofTarget(Session source, Session admin) throws IOException {
        var contents = target.contents(admin);
        if (!contents.isEmpty()) {
            found.add(LinkFinding.obstacle("the target is not empty: " + String.join(", ", contents)));
        }
        var there = source.rows(LOCALE).getFirst();
        var here = admin.rows(LOCALE).getFirst();
        var create = "CREATE DATABASE %s TEMPLATE template0 ENCODING %s %s"
                .formatted(
                        Quoting.identifier(plan.source().database()),
                        Quoting.literal(there.getFirst()),
                        there.getLast());
        if (!there.getFirst().equals(here.getFirst())) {
            found.add(LinkFinding.obstacle(
                    "the target's encoding is %s; create it again like the source".formatted(here.getFirst()), create));
        } else if (!plain(there.getLast()).equals(plain(here.getLast()))) {
            var differs = "the target has %s, so text may sort and change case differently".formatted(here.getLast());
            found.add(
                    plan.acceptsLocale()
                            ? LinkFinding.warning(differs)
                            : LinkFinding.obstacle(
                                    differs + "; accept that with --accept-locale, or create it again like the source",
                                    create));
        }
        var own = admin.column(SETTINGS);
        warn(
                source.column(SETTINGS).stream()
                        .filter(setting -> !own.contains(setting))
                        .map(setting -> setting.replaceFirst("(?s)=.*", ""))
                        .toList(),
                "the source's settings of ALTER DATABASE and ALTER ROLE ... IN DATABASE are not copied; declare these in the inventory: %s");
        found.addAll(admin.column("""
                        SELECT format('this cluster has no room for the link; raise %s in pg_parameters', name) FROM (VALUES
                            ('max_logical_replication_workers', (SELECT count(*) FROM pg_subscription WHERE subenabled)),
                            ('max_replication_slots', (SELECT count(*) FROM pg_replication_slots))) used (name, now) WHERE now >= current_setting(name)::int
                        UNION ALL SELECT 'this cluster needs wal_level = logical' WHERE current_setting('wal_level') <> 'logical'""").stream().map(LinkFinding::obstacle).toList());
    }

    /** UTF-8 and utf8 are the same to libc. */
    private static String plain(String locale) {
        return locale.toLowerCase(Locale.ROOT).replace("-", "").replace("posix", "c");
    }

    /** {@code pg_shdepend} has no row for what the bootstrap superuser owns. */
    private void ofRoles(Session source, Session admin) throws IOException {
        owners = source.column("""
                SELECT DISTINCT pg_get_userbyid(coalesce(s.refobjid, 10)) FROM %s o
                LEFT JOIN pg_shdepend s ON (s.dbid, s.classid, s.objid, s.deptype) = (%s, o.classid, o.objid, 'o')
                WHERE o.classid <> 'pg_extension'::regclass
                UNION SELECT pg_get_userbyid(evtowner) FROM %s e UNION SELECT pg_get_userbyid(srvowner) FROM pg_foreign_server ORDER BY 1""".formatted(scope.objects(), THIS_DATABASE, Scope.EVENT_TRIGGERS));
        var needed = new ArrayList<>(owners);
        needed.addAll(
                source.column("SELECT pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname <> 'public' AND oid IN "
                        + scope.schemas()));
        needed.addAll(source.column("""
                SELECT pg_get_userbyid(refobjid) FROM pg_shdepend, pg_identify_object(classid, objid, objsubid) o WHERE dbid = %s
                AND (deptype IN ('a', 'r') OR classid IN ('pg_namespace'::regclass, 'pg_default_acl'::regclass))
                AND coalesce(o.schema, CASE o.type WHEN 'schema' THEN o.name END, '') <> ALL (%s) AND coalesce(o.schema, '') !~ '^pg_' GROUP BY refobjid""".formatted(THIS_DATABASE, Session.array(scope.skippedSchemas()))));
        add(
                admin.column(
                        "SELECT DISTINCT quote_ident(name) FROM unnest(%s) name WHERE name NOT IN (SELECT rolname FROM pg_roles)"
                                .formatted(Session.array(needed))),
                "the schema names roles that this cluster lacks; declare them in pg_users, or run here",
                "CREATE ROLE %s");
        var reasons = new ArrayList<>(admin.column(
                "SELECT format('%%I is a superuser here, or has rights that lead there', rolname) FROM pg_roles r WHERE rolname = ANY (%s) AND (rolname = %s OR rolname ~ '^pg_' OR %s)"
                        .formatted(
                                Session.array(owners),
                                Quoting.literal(target.settings()
                                        .cluster()
                                        .databaseSettings()
                                        .replicationRole()
                                        .value()),
                                LinkRole.CAN_BECOME_SUPERUSER)));
        reasons.addAll(source.column("""
                SELECT 'only a superuser can create ' || pg_describe_object(classid, objid, 0) FROM (
                    SELECT classid, objid FROM %s o WHERE classid IN ('pg_opclass'::regclass, 'pg_opfamily'::regclass) OR classid = 'pg_proc'::regclass
                        AND objid IN (SELECT p.oid FROM pg_proc p JOIN pg_language l ON l.oid = prolang WHERE prokind <> 'a' AND (NOT lanpltrusted OR proleakproof))
                    UNION ALL SELECT tableoid, oid FROM %s e UNION ALL SELECT tableoid, oid FROM pg_foreign_server) o LIMIT 5""".formatted(scope.objects(), Scope.EVENT_TRIGGERS)));
        needsSuperuser = !reasons.isEmpty();
        var untrusted =
                owners.stream().filter(owner -> !plan.trusted().contains(owner)).toList();
        if (needsSuperuser && !untrusted.isEmpty()) {
            found.add(LinkFinding.obstacle(
                    "%s. So the source's code would run as the superuser. Give those objects another owner or drop them, or if you trust all owners, add %s"
                            .formatted(
                                    String.join("; ", reasons),
                                    untrusted.stream()
                                            .map(owner -> "--trust=" + LinkHost.shellWord(owner))
                                            .collect(Collectors.joining(" ")))));
        }
        var ownerHere =
                admin.value("SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()");
        warn(
                untrusted.stream().filter(owner -> !owner.equals(ownerHere)).toList(),
                "the source's code is restored with the rights of these roles, which do not own the database here: %s");
        warn(
                source.column("SELECT pg_get_userbyid(defaclrole) FROM pg_default_acl").stream()
                        .filter(role -> !needsSuperuser && !owners.contains(role))
                        .toList(),
                "the default privileges of roles that own nothing are not copied: %s");
    }

    private void ofExtensions(Session source, Session admin) throws IOException {
        var installed =
                "SELECT extname, nspname, extversion FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE nspname <> ALL (%s)";
        var here = admin.rows(installed.formatted(Session.array(List.of())));
        var available = admin.rows(
                "SELECT name, trusted OR NOT superuser FROM pg_available_extensions JOIN pg_available_extension_versions USING (name) WHERE version = default_version");
        for (var extension : source.rows(installed.formatted(Session.array(scope.skippedSchemas())))) {
            var name = extension.getFirst();
            var same = here.stream().filter(one -> one.getFirst().equals(name)).findFirst();
            if (same.isPresent()) {
                warn(
                        same.filter(one -> !one.get(1).equals(extension.get(1))).map(one -> one.get(1)).stream()
                                .toList(),
                        "the extension " + name.replace("%", "%%")
                                + " is in another schema here, so what uses it cannot be restored: %s");
            } else if (available.stream().noneMatch(one -> one.getFirst().equals(name))) {
                found.add(LinkFinding.obstacle(
                        "the extension %s is not installed on the primary's host; declare it in pg_extensions"
                                .formatted(name)));
            } else if (!(needsSuperuser && plan.trusted().containsAll(owners))
                    && !available.contains(List.of(name, "t"))) {
                found.add(LinkFinding.obstacle(
                        "only a superuser can create the extension %s; declare it for the database, or run in the target"
                                .formatted(name),
                        "CREATE SCHEMA IF NOT EXISTS %2$s; CREATE EXTENSION %1$s SCHEMA %2$s"
                                .formatted(Quoting.identifier(name), Quoting.identifier(extension.get(1)))
                                .replaceFirst("^CREATE SCHEMA IF NOT EXISTS \"(public|pg_catalog)\"; ", "")));
            }
        }
    }
}
