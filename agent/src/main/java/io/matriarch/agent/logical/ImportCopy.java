package io.matriarch.agent.logical;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.agent.system.ProgramRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies the source as its new slot sees it. Rows go from pg_dump straight into pg_restore, and indexes are built afterwards. pg_restore
 * logs in as the link's role; only schemas are made by the superuser, from their names.
 */
final class ImportCopy {

    /** A larger table gets a pipeline of its own. */
    private static final long LARGE_BYTES = 16 << 20;

    private static final int MOST_LARGE = 200;
    private static final Pattern MADE_BY_SUPERUSER =
            Pattern.compile("(?s)\\d+; \\d+ \\d+ (SCHEMA|ACL pg_catalog|(ACL|COMMENT) - (SCHEMA|EXTENSION)) .*");

    private final Link link;
    private final Login login;
    private final ImportTarget target;
    private final LinkStatus status;
    private final LinkHost host;
    private final Scope scope;
    private final Path directory;
    private final Path passwords;
    private final Programs programs;

    ImportCopy(Link link, Login login, ImportTarget target, LinkStatus status, int version) throws IOException {
        this.link = link;
        this.login = login;
        this.target = target;
        this.status = status;
        host = link.host();
        scope = link.publication().scope();
        directory = host.directory(target.imported().id());
        passwords = host.storePasswords(target.imported().id(), login, target.login());
        programs = Programs.require(host.home(), version);
    }

    /** The target is closed and empty, and the source has nothing of this link. Returns the number of tables. */
    int run(ImportCheck checked, Session source, Session admin) throws IOException {
        var publication = link.publication();
        status.begin("the transactions at the source to end, so that the slot can start", 0);
        publication.create(source);
        try (var slot = login.openForReplication().within(Session.SLOW);
                var asOfSlot = login.open()) {
            var snapshot = slot.rows(
                            "CREATE_REPLICATION_SLOT %s LOGICAL pgoutput EXPORT_SNAPSHOT".formatted(publication.slot()))
                    .getFirst()
                    .get(2);
            asOfSlot.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT "
                    + Quoting.literal(snapshot));
            publication.recordCatalog(asOfSlot, source);
            checked.repeatIn(asOfSlot, admin);
            var tables = Integer.parseInt(asOfSlot.value("SELECT count(*) FROM %s t".formatted(scope.tables())));
            status.begin("the schema", tables);
            prepareRoles(checked, asOfSlot, admin);
            var dump = dump(snapshot);
            run(words(dump, List.of("--schema-only", "--file=schema.dump")), "");
            listWhatToRestore(checked, asOfSlot, admin);
            restore(List.of("--section=pre-data", "--use-list=schema.list", "schema.dump"));
            status.activity("the rows");
            copyRows(dump, asOfSlot);
        }
        status.activity("the indexes and constraints");
        restore(List.of(
                "--section=post-data",
                "--jobs=" + target.imported().plan().jobs(),
                "--use-list=schema.list",
                "schema.dump"));
        // An extension belongs to the role that has created it. A restore's other objects must not get more rights than
        // their code had.
        var databaseOwner =
                admin.value("SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()");
        var heir = checked.needsSuperuser()
                ? Configuration.SUPERUSER
                : checked.owners().isEmpty() || checked.owners().contains(databaseOwner)
                        ? databaseOwner
                        : checked.owners().getFirst();
        admin.execute("REASSIGN OWNED BY %s TO %s".formatted(target.role().name(), Quoting.identifier(heir)));
        target.creator().dismiss(admin);
        target.creator().drop(admin);
        target.role().admit(admin, scope);
        link.subscription().create(admin, login.conninfo(passwords));
        status.activity("ANALYZE");
        admin.within(Session.SLOW).execute("ANALYZE");
        return status.get().tables();
    }

    /** An object can be given only to an owner that may create it in its schema. */
    private void prepareRoles(ImportCheck checked, Session source, Session admin) throws IOException {
        var creator = target.creator().name();
        var name = target.role().name();
        admin.execute("CREATE ROLE %s; GRANT CREATE ON DATABASE %s TO %1$s; GRANT %1$s TO %s; ALTER ROLE %3$s %s"
                .formatted(
                        creator,
                        Quoting.identifier(target.imported().database()),
                        name,
                        checked.needsSuperuser() ? "SUPERUSER" : "NOSUPERUSER"));
        if (!checked.needsSuperuser()) {
            target.role().join(admin, checked.owners());
            for (var owner : checked.owners()) {
                admin.execute("GRANT %s TO %s".formatted(creator, Quoting.identifier(owner)));
            }
        }
        for (var schema : source.rows(
                "SELECT nspname, CASE nspname WHEN 'public' THEN 'pg_database_owner' ELSE pg_get_userbyid(nspowner) END, obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE oid IN "
                        + scope.schemas())) {
            admin.execute(
                    "CREATE SCHEMA IF NOT EXISTS %1$s AUTHORIZATION %2$s; COMMENT ON SCHEMA %1$s IS %3$s; REVOKE ALL ON SCHEMA %1$s FROM PUBLIC; GRANT ALL ON SCHEMA %1$s TO %4$s"
                            .formatted(
                                    Quoting.identifier(schema.get(0)),
                                    Quoting.identifier(schema.get(1)),
                                    Quoting.literal(schema.get(2)),
                                    creator));
        }
        for (var grant : source.rows("""
                SELECT privilege_type, nspname, CASE WHEN grantee = 0 THEN ''
                    WHEN grantee = nspowner AND nspname = 'public' THEN 'pg_database_owner' ELSE pg_get_userbyid(grantee) END, is_grantable
                FROM pg_namespace, aclexplode(coalesce(nspacl, acldefault('n', nspowner))) WHERE oid IN\s""" + scope.schemas())) {
            admin.execute("GRANT %s ON SCHEMA %s TO %s%s"
                    .formatted(
                            grant.get(0).equals("CREATE") ? "CREATE" : "USAGE",
                            Quoting.identifier(grant.get(1)),
                            grant.get(2).isEmpty() ? "PUBLIC" : Quoting.identifier(grant.get(2)),
                            grant.get(3).equals("t") ? " WITH GRANT OPTION" : ""));
        }
    }

    private List<String> dump(String snapshot) {
        var words = new ArrayList<>(List.of(
                programs.of("pg_dump").toString(),
                "--dbname=" + login.conninfo(passwords) + " application_name=matriarch",
                "--snapshot=" + snapshot,
                "--lock-wait-timeout=60000",
                "--format=custom",
                "--compress=0",
                "--no-password",
                "--no-publications",
                "--no-subscriptions",
                "--no-security-labels"));
        scope.skippedSchemas().forEach(schema -> words.add("--exclude-schema=" + Quoting.identifier(schema)));
        return words;
    }

    /** An entry has the OIDs of its catalog and of its object. The privileges on an extension's object have only its name. */
    private void listWhatToRestore(ImportCheck checked, Session source, Session admin) throws IOException {
        var left = source.column("""
                SELECT tableoid || ' ' || oid FROM pg_extension WHERE extname = ANY (%s) OR extnamespace IN (SELECT oid FROM pg_namespace WHERE nspname = ANY (%s))
                UNION ALL SELECT tableoid || ' ' || oid FROM pg_default_acl WHERE NOT %b AND pg_get_userbyid(defaclrole) <> ALL (%s)
                UNION ALL SELECT nspname || ' ' || quote_ident(name) FROM pg_namespace n JOIN (SELECT tableoid, oid, relnamespace, relname FROM pg_class
                    UNION ALL SELECT tableoid, oid, pronamespace, proname FROM pg_proc) o (class, object, schema, name) ON n.oid = schema
                LEFT JOIN pg_depend ON (classid, objid, deptype) = (class, object, 'e') GROUP BY nspname, name HAVING every(objid IS NOT NULL)""".formatted(
                        Session.array(admin.column("SELECT extname FROM pg_extension")),
                        Session.array(scope.skippedSchemas()),
                        checked.needsSuperuser(),
                        Session.array(checked.owners())));
        run(List.of(programs.of("pg_restore").toString(), "--list", "--file=all.list", "schema.dump"), "");
        try (var entries = Files.lines(directory.resolve("all.list"), StandardCharsets.ISO_8859_1)) {
            host.files()
                    .write(
                            directory.resolve("schema.list"),
                            entries.filter(entry -> entry.matches("(?s)\\d+;.*")
                                            && !MADE_BY_SUPERUSER.matcher(entry).matches())
                                    .filter(entry ->
                                            !left.contains(entry.replaceFirst("(?s)\\d+; (\\d+ \\d+) .*", "$1")))
                                    .filter(entry -> !left.contains(
                                            entry.replaceFirst("(?s)\\d+; 0 0 ACL (\\S+) \\w+ ([^ (.]+).*", "$1 $2")))
                                    .map(entry -> entry.substring(0, entry.indexOf(';') + 1) + "\n")
                                    .collect(Collectors.joining()));
        }
    }

    private void copyRows(List<String> dump, Session source) throws IOException {
        var skipped = source.column("""
                SELECT '--exclude-table-data=' || %s FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                WHERE nspname || '.' || relname = ANY (%s) OR c.oid IN (SELECT unnest(extconfig) FROM pg_extension)""".formatted(Scope.qualified(), Session.array(scope.skippedTables())));
        var large = source.column(
                "SELECT %s FROM %s t WHERE pg_table_size(oid) > %d ORDER BY pg_table_size(oid) DESC LIMIT %d"
                        .formatted(Scope.qualified(), scope.tables(), LARGE_BYTES, MOST_LARGE));
        var selections = new ArrayList<>(
                large.stream().map(table -> List.of("--table=" + table)).toList());
        selections.addFirst(
                large.stream().map(table -> "--exclude-table=" + table).toList());
        var tasks = selections.stream().<Callable<String>>map(selection -> () -> {
            var reading = words(words(dump, skipped), words(selection, List.of("--section=data", "--no-blobs")));
            // A shell's pipeline has the status of its last command.
            var pipeline = "{ PGOPTIONS= %s || kill $$; } | %s"
                    .formatted(line(reading), line(restoring(List.of("--verbose"))));
            run(List.of("sh", "-c", pipeline), restoreOptions());
            return pipeline;
        });
        LinkHost.inParallel(target.imported().plan().jobs(), tasks.toList());
    }

    private List<String> restoring(List<String> arguments) {
        return words(
                List.of(
                        programs.of("pg_restore").toString(),
                        "--dbname=" + target.login().conninfo(passwords),
                        "--no-password",
                        "--no-tablespaces",
                        "--exit-on-error"),
                arguments);
    }

    private void restore(List<String> arguments) throws IOException {
        run(restoring(arguments), restoreOptions());
    }

    private static String restoreOptions() {
        return AgentSession.OPTIONS + " -c synchronous_commit=off -c client_connection_check_interval=1s";
    }

    private static List<String> words(List<String> first, List<String> more) {
        return Stream.concat(first.stream(), more.stream()).toList();
    }

    private static String line(List<String> words) {
        return words.stream().map(LinkHost::shellWord).collect(Collectors.joining(" "));
    }

    private void run(List<String> words, String options) throws IOException {
        var ran = new ProgramRunner(host.account(), directory)
                .runWhileActive(words, Map.of("PGOPTIONS", options), Session.SLOW, line -> {
                    if (line.startsWith("pg_restore: processing data for table")) {
                        status.tablesDone(1);
                    }
                });
        switch (ran) {
            case ProgramRunner.Result.Exited exited when exited.succeeded() -> {}
            case ProgramRunner.Result.Exited exited ->
                throw new IOException(UpgradeErrors.ofProgram(exited.errors()
                        .lines()
                        .filter(line -> line.matches("pg_(dump|restore): (error|detail): (?!Command was).*|sh: .*"))
                        .collect(Collectors.joining("\n", "", " (exit code %d)".formatted(exited.code())))));
            case ProgramRunner.Result.TimedOut(var program) ->
                throw new IOException(program + " was interrupted or timed out");
            case ProgramRunner.Result.NotStarted(var why) -> throw new IOException(why);
        }
    }
}
