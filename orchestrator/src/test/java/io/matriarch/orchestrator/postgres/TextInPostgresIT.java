package io.matriarch.orchestrator.postgres;

import static io.matriarch.orchestrator.testing.SpecialText.SEED;
import static io.matriarch.orchestrator.testing.SpecialText.accepted;
import static io.matriarch.orchestrator.testing.SpecialText.assignment;
import static io.matriarch.orchestrator.testing.SpecialText.sequence;
import static io.matriarch.orchestrator.testing.SpecialText.sh;
import static io.matriarch.orchestrator.testing.SpecialText.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessRules;
import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.SpecialText;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Whatever text the inventory accepts reaches one real PostgreSQL unchanged, and changes nothing else. */
@PropertyDefaults(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
final class TextInPostgresIT {

    @SuppressWarnings("NullAway.Init") // start sets it
    private static LocalServers herd;

    @BeforeContainer
    static void start() {
        herd = LocalServers.streaming(1);
        // Thousands of commits, of which none has to last.
        server().execute("ALTER ROLE postgres SET synchronous_commit = off");
    }

    @AfterContainer
    static void stop() {
        herd.close();
    }

    @Provide
    Arbitrary<List<String>> texts() {
        return SpecialText.batches(100);
    }

    @Property(seed = SEED)
    void roleNamesWithTheirGrantsAndSettings(@ForAll("texts") List<String> texts) throws SQLException {
        Function<List<String>, String> users = some -> "pg_users: "
                + sequence(
                        some,
                        (name, _) -> "{ name: %s, roles: [pg_monitor], parameters: { work_mem: 5MB }, connlimit: 77 }"
                                .formatted(yaml(name)));
        var names = accepted(texts, users);

        converge(users.apply(names));

        assertThat(column("""
                        SELECT rolname FROM pg_roles
                        WHERE rolconnlimit = 77 AND rolconfig = '{work_mem=5MB}' AND pg_has_role(oid, 'pg_monitor', 'MEMBER')
                        """)).containsExactlyInAnyOrderElementsOf(names);
    }

    @Property(seed = SEED)
    void comments(@ForAll("texts") List<String> texts) throws SQLException {
        Function<List<String>, String> users = some -> "pg_users: "
                + sequence(some, (text, i) -> "{ name: comment_%04d, comment: %s }".formatted(i, yaml(text)));
        var comments = accepted(texts, users);

        converge(users.apply(comments));

        assertThat(column("SELECT coalesce(shobj_description(oid, 'pg_authid'), '') FROM pg_roles"
                        + " WHERE rolname ~ '^comment_' ORDER BY rolname"))
                .isEqualTo(comments);
    }

    /** An inventory may quote a value as SQL does, so one pair of enclosing quotes is not part of it. */
    @Property(seed = SEED)
    void sessionSettings(@ForAll("texts") List<String> texts) throws SQLException {
        Function<List<String>, String> users = some -> "pg_users: "
                + sequence(
                        some,
                        (text, i) -> "{ name: setting_%04d, parameters: { my.text: %s, search_path: %s } }"
                                .formatted(i, yaml("'" + text + "'"), yaml("public, " + Quoting.identifier(text))));
        var values = accepted(
                texts.stream()
                        .filter(text -> !text.isEmpty() && !text.contains("\0"))
                        .toList(),
                users);

        converge(users.apply(values));

        var settings =
                "SELECT %s FROM pg_roles, unnest(rolconfig) item WHERE rolname ~ '^setting_' AND item ~ '^%s' ORDER BY rolname";
        assertThat(column(settings.formatted("substr(item, 9)", "my.text="))).isEqualTo(values);
        assertThat(column(settings.formatted("(parse_ident(substr(item, 21)))[1]", "search_path=public, ")))
                .isEqualTo(values);
    }

    /** Each database takes a copy of its template, so many pieces share a name. */
    @Property(seed = SEED)
    void databasesAndSchemas(@ForAll("texts") List<String> texts) throws SQLException {
        var schemas =
                accepted(texts, some -> "pg_databases: [{ name: a, schemas: [%s] }]".formatted(yaml(some.getFirst())));
        var names = joined(
                schemas.stream().filter(text -> text.codePoints().count() == 1).toList());
        var declared = sequence(
                names,
                (name, i) ->
                        "{ name: %1$s, owner: %1$s, comment: %1$s, revokeconn: true, parameters: { work_mem: 5MB }, schemas: %2$s }"
                                .formatted(
                                        yaml(name), sequence(i == 0 ? schemas : names, (schema, _) -> yaml(schema))));

        converge(
                "pg_databases: " + declared,
                "pg_users: " + sequence(names, (name, _) -> "{ name: %s }".formatted(yaml(name))));

        assertThat(
                        column(
                                "SELECT datname FROM pg_database"
                                        + " WHERE datname = pg_get_userbyid(datdba) AND datname = shobj_description(oid, 'pg_database')"))
                .containsExactlyInAnyOrderElementsOf(names);
        assertThat(column(names.getFirst(), "SELECT nspname FROM pg_namespace WHERE nspowner > 16383"))
                .containsExactlyInAnyOrderElementsOf(schemas);

        converge(
                "pg_databases: " + sequence(names, (name, _) -> "{ name: %s, state: absent }".formatted(yaml(name))),
                "pg_users: " + sequence(names, (name, _) -> "{ name: %s, state: absent }".formatted(yaml(name))));

        assertThat(column("SELECT datname FROM pg_database UNION SELECT rolname FROM pg_roles"))
                .doesNotContainAnyElementsOf(names);
    }

    @Property(seed = SEED)
    void passwordsOfRoles(@ForAll("texts") List<String> texts) {
        Function<List<String>, String> users = some ->
                "pg_users: " + sequence(some, (text, i) -> "{ name: login_%d, password: %s }".formatted(i, yaml(text)));
        var passwords = accepted(SpecialText.sample(texts), users);

        converge(users.apply(passwords));

        var script = IntStream.range(0, passwords.size())
                .mapToObj(i -> assignment("PGPASSWORD", passwords.get(i)) + psql("user=login_" + i))
                .collect(Collectors.joining());
        assertThat(sh(server().home().directory(), script).lines())
                .isEqualTo(IntStream.range(0, passwords.size())
                        .mapToObj(i -> "login_" + i)
                        .toList());
    }

    /** libpq reads the connection string and the password file as a standby does. */
    @Property(seed = SEED)
    void replicationPasswordsAndConnectionStrings(@ForAll("texts") List<String> texts) throws IOException {
        var all = texts.stream().filter(text -> text.codePoints().count() == 1).toList();
        var pieces = accepted(all, some -> "pg_replication_password: " + yaml(some.getFirst()));
        var directory = server().home().directory();
        for (var password : joined(pieces)) {
            var settings = withReplicationPassword(password);
            LocalServers.assertDone(server().server().reconfigure(settings));
            LocalServers.assertDone(server().server().converge());
            var script = assignment(
                    "PGPASSFILE", server().home().secrets().resolve("pgpass").toString());
            assertThat(sh(directory, script + psql("user=replicator"))).isEqualTo("replicator\n");
        }
        var name = all.stream().filter(text -> text.matches("[ -~]")).collect(Collectors.joining());
        assertThat(sh(
                        directory,
                        assignment("PGPASSWORD", LocalServers.SUPERUSER_PASSWORD.value())
                                + psql(
                                        "user=postgres application_name=" + Quoting.connectionValue(name),
                                        "SHOW application_name")))
                .isEqualTo(name + "\n");
    }

    @Property(seed = SEED)
    void parametersInPostgresqlConf(@ForAll("texts") List<String> texts) throws Exception {
        Function<List<String>, String> parameters = some -> "pg_parameters: "
                + sequence(some, (text, i) -> "my.p%04d: %s".formatted(i, yaml(text)))
                        .replaceAll("^.(.*).$", "{$1}");
        var values = accepted(texts, parameters);

        declare(Inventories.orders(parameters.apply(values)));

        assertThat(column(
                        "SELECT error FROM pg_file_settings WHERE error IS NOT NULL AND coalesce(name ~ '^my', true)"))
                .isEmpty();
        assertThat(column("SELECT setting FROM pg_file_settings WHERE name ~ '^my[.]p' ORDER BY name"))
                .isEqualTo(values);
        var readBack =
                Configuration.valuesIn(Files.readString(server().home().data().resolve("postgresql.conf")));
        assertThat(readBack.subMap("my.p", "my.q").values()).containsExactlyElementsOf(values);
    }

    @Property(seed = SEED)
    void titlesInPgHba(@ForAll("texts") List<String> texts) throws Exception {
        var titles = accessRules(texts, text -> "{ title: %s, addr: 192.0.2.1, auth: deny }".formatted(yaml(text)));

        assertThat(declaredRules("auth_method")).hasSameSizeAs(titles).containsOnly("reject");
    }

    @Property(seed = SEED)
    void namesInPgHba(@ForAll("texts") List<String> texts) throws Exception {
        var rule = "{ user: %1$s, db: %1$s, addr: 192.0.2.1, auth: deny }";
        // From PostgreSQL 16 on, a leading slash starts a regular expression, also within quotes.
        var literal = texts.stream()
                .filter(text -> !text.contains("\"") && !text.startsWith("/"))
                .toList();

        var names = accessRules(literal, text -> rule.formatted(yaml('"' + text + '"')));
        assertThat(declaredRules("array_to_string(user_name || database, chr(1))"))
                .isEqualTo(names.stream().map(name -> name + "\1" + name).toList());

        var lists = accessRules(texts, text -> rule.formatted(yaml(text)));
        assertThat(declaredRules("auth_method")).hasSameSizeAs(lists).containsOnly("reject");
    }

    @Property(seed = SEED)
    void optionsInPgHba(@ForAll("texts") List<String> texts) throws Exception {
        var line = "host all all 192.0.2.1/32 ldap ldapserver=localhost ldapsuffix=";
        var unquoted = texts.stream()
                .filter(text -> !text.matches("(?s).*[\"\\s\\p{Z}].*"))
                .toList();
        var quoted = texts.stream().filter(text -> !text.contains("\"")).toList();
        var suffix = "substr((SELECT item FROM unnest(options) item WHERE item ~ '^ldapsuffix='), 12)";

        var plain = accessRules(unquoted, text -> "{ rules: [%s] }".formatted(yaml(line + text)));
        assertThat(declaredRules(suffix)).isEqualTo(plain);

        var any = accessRules(quoted, text -> "{ rules: [%s] }".formatted(yaml(line + '"' + text + '"')));
        assertThat(declaredRules(suffix)).isEqualTo(any);
    }

    /** A user with CREATEROLE or CREATEDB can choose names that no inventory can have. */
    @Example
    void undeclaredNamesWithControlCharactersStopNothing() {
        server().execute(
                        "CREATE ROLE \"two\nlines\" IN ROLE pg_monitor",
                        "CREATE ROLE \"a\tgroup\" ROLE replicator",
                        "CREATE DATABASE \"two\nlines\" OWNER \"two\nlines\"",
                        "CREATE DATABASE plain OWNER \"two\nlines\"",
                        "GRANT CONNECT ON DATABASE plain TO \"a\tgroup\"",
                        "CREATE ROLE unwanted");
        server().executeIn("plain", "CREATE SCHEMA theirs AUTHORIZATION \"two\nlines\"");

        converge(
                "pg_users: [{ name: ours }, { name: unwanted, state: absent }]",
                "pg_databases: [{ name: plain, owner: ours, schemas: [{ name: theirs, owner: ours }] }]");

        assertThat(server().query("SELECT datdba::regrole FROM pg_database WHERE datname = 'plain'"))
                .isEqualTo("ours");
    }

    private static List<String> accessRules(List<String> texts, Function<String, String> rule) throws Exception {
        Function<List<String>, String> rules = some -> "pg_hba_rules: " + sequence(some, (text, _) -> rule.apply(text));
        var taken = accepted(texts, rules);
        var settings = server().settings()
                .withCluster(Inventories.orders(rules.apply(taken)).spec().settings());
        var file = server().home().data().resolve("pg_hba.conf");
        // The view reads the file, so the server need not load it.
        var plain = settings.withCluster(Inventories.orders().spec().settings());
        Files.writeString(file, AccessRules.of(plain, "postgres", true).hbaText());
        var own = column("SELECT type FROM pg_hba_file_rules").size();
        Files.writeString(file, AccessRules.of(settings, "postgres", true).hbaText());
        assertThat(column("SELECT error FROM pg_hba_file_rules WHERE error IS NOT NULL"))
                .isEmpty();
        assertThat(column("SELECT type FROM pg_hba_file_rules")).hasSize(own + taken.size());
        Files.writeString(
                file, AccessRules.of(settings, "postgres", true).closed().hbaText());
        assertThat(column("SELECT type FROM pg_hba_file_rules WHERE error IS NULL"))
                .hasSize(own + taken.size());
        Files.writeString(file, AccessRules.of(settings, "postgres", true).hbaText());
        return taken;
    }

    private static List<String> declaredRules(String expression) throws SQLException {
        return column("SELECT %s FROM pg_hba_file_rules WHERE address = '192.0.2.1' ORDER BY line_number"
                .formatted(expression));
    }

    /** Applies the variables, after which there must be nothing left to do. */
    private static void converge(String... variables) {
        var declared = Inventories.orders(variables);
        var drops = server().drops(declared.spec().settings());
        declare(declared);
        LocalServers.assertDone(server().apply(declared.spec().settings(), drops));
        assertThat(server().server().drift(LocalServers.LIMIT, List.of())).isEqualTo(DriftReport.NONE);
    }

    private static void declare(DeclaredCluster declared) {
        var own = server().settings();
        LocalServers.assertDone(server().server()
                .reconfigure(new ServerSettings(
                        own.instance(),
                        own.address(),
                        LocalServers.withPort(
                                declared.spec().settings(), own.cluster().port()),
                        own.members(),
                        own.postgresPassword(),
                        own.replicationPassword(),
                        declared.passwords())));
    }

    private static ServerSettings withReplicationPassword(String password) {
        var own = server().settings();
        return new ServerSettings(
                own.instance(),
                own.address(),
                own.cluster(),
                own.members(),
                own.postgresPassword(),
                new Secret(password),
                new TreeMap<RoleName, Secret>());
    }

    /** All pieces, twelve to a text. */
    private static List<String> joined(List<String> pieces) {
        return pieces.stream()
                .gather(Gatherers.windowFixed(12))
                .map(some -> String.join("", some))
                .toList();
    }

    private static String psql(String connection) {
        return psql(connection, "SELECT current_user");
    }

    private static String psql(String connection, String query) {
        var own = server().settings();
        return assignment(
                        "TARGET",
                        "host=%s port=%d dbname=postgres %s"
                                .formatted(own.address(), own.cluster().port(), connection))
                + "psql -XAtw -c '%s' \"$TARGET\" || true\n".formatted(query);
    }

    private static List<String> column(String query) throws SQLException {
        return column("postgres", query);
    }

    private static List<String> column(String database, String query) throws SQLException {
        var values = new ArrayList<String>();
        var inUrl = URLEncoder.encode(database, StandardCharsets.UTF_8);
        try (var connection = server().connect(inUrl, "postgres", LocalServers.SUPERUSER_PASSWORD.value());
                var statement = connection.createStatement();
                var rows = statement.executeQuery(query)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    private static LocalServers.Animal server() {
        return herd.member(1);
    }
}
