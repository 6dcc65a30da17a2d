package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.InventoryKeys;
import io.matriarch.orchestrator.variable.PoolFields;
import io.matriarch.orchestrator.variable.RecordFields;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseDetails;
import io.matriarch.protocol.postgres.DatabaseDetails.Absent;
import io.matriarch.protocol.postgres.DatabaseDetails.Creation;
import io.matriarch.protocol.postgres.DatabaseDetails.LocaleProvider;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledDatabase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code pg_databases}. */
public final class DatabaseReader {

    private static final List<String> OF_DATABASE = List.of(
            "name",
            "owner",
            "template",
            "encoding",
            "locale",
            "connlimit",
            "revokeconn",
            "schemas",
            "extensions",
            "comment",
            "state",
            "parameters",
            "lc_collate",
            "lc_ctype",
            "is_template",
            "allowconn",
            "locale_provider",
            "icu_locale",
            "icu_rules",
            "builtin_locale",
            "strategy",
            "tablespace",
            "baseline");
    public static final List<String> UNSUPPORTED = List.of("register_datasource");

    public static final List<String> SUPPORTED = Stream.concat(OF_DATABASE.stream(), PoolFields.OF_DATABASES.stream())
            .toList();

    private static final String NAME_RULE =
            "a database name must have 1 to 63 bytes and no control characters, and must not be template0 or template1";
    private static final String OWNER_RULE =
            "owner must be a role in pg_users, postgres, or one of dbrole_readonly, dbrole_readwrite, dbrole_admin, dbrole_offline";

    /** The agent connects to it to create and drop other databases. */
    private static final DatabaseName MAINTENANCE = new DatabaseName("postgres");

    private static final DatabaseName TEMPLATE = new DatabaseName("template1");

    private final TypedReader reader;
    private final SortedSet<RoleName> declared;
    private final List<RoleName> alwaysAdmitted;
    private final List<RoleName> users;
    private final Names common;
    private final SortedMap<DatabaseName, Value> places = new TreeMap<>();
    private final BaselineReader baselineReader;
    private final SortedMap<DatabaseName, Secret> baselines = new TreeMap<>();

    /**
     * {@code declared} has the roles that may own a database.
     *
     * @param alwaysAdmitted the roles that keep {@code CONNECT} with {@code revokeconn}
     * @param users the roles that may use PgBouncer
     * @param common what every database has ({@code pg_default_schemas}, {@code pg_default_extensions})
     */
    public DatabaseReader(
            TypedReader reader,
            SortedSet<RoleName> declared,
            List<RoleName> alwaysAdmitted,
            List<RoleName> users,
            Names common) {
        this.reader = reader;
        this.declared = declared;
        this.alwaysAdmitted = alwaysAdmitted;
        this.users = users;
        this.common = common;
        baselineReader = new BaselineReader(reader);
    }

    /**
     * Schemas and extensions.
     *
     * @param places the schemas of extensions that have one declared
     */
    public record Names(
            DesiredPresence<String> schemas, DesiredPresence<String> extensions, SortedMap<String, String> places) {

        public Names with(Names others) {
            var all = new TreeMap<>(places);
            all.putAll(others.places);
            return new Names(schemas.with(others.schemas), extensions.with(others.extensions), all);
        }
    }

    /**
     * The declared databases, in the order of the file.
     *
     * @param dropped those that are declared to be absent
     * @param pooled those that PgBouncer serves
     * @param baselines the SQL that runs when a database is created
     */
    public record Databases(
            List<DatabaseSpec> databases,
            List<PendingDrop> dropped,
            List<PooledDatabase> pooled,
            SortedMap<DatabaseName, Secret> baselines) {}

    public Databases read(Optional<Value> databases) {
        var specs = new ArrayList<DatabaseSpec>();
        var dropped = new ArrayList<PendingDrop>();
        var pooled = new ArrayList<PooledDatabase>();
        databases
                .map(value -> reader.list(value, "pg_databases must be a list of databases"))
                .orElse(List.of())
                .forEach(item -> RecordFields.of(reader, item, "pg_databases", SUPPORTED, UNSUPPORTED)
                        .ifPresent(fields -> name(fields).ifPresent(name -> {
                            if (fields.isDeclaredPresent("database")) {
                                specs.add(database(name, fields));
                                new PoolFields(reader, fields)
                                        .database(name, users)
                                        .ifPresent(pooled::add);
                            } else if (name.equals(MAINTENANCE)) {
                                reader.refuse(fields.value(), "the maintenance database postgres cannot be dropped");
                            } else {
                                dropped.add(PendingDrop.of(PendingDrop.Kind.DATABASE, name.value()));
                            }
                        })));
        specs.addAll(builtInDatabases(databases));
        return new Databases(List.copyOf(specs), List.copyOf(dropped), List.copyOf(pooled), baselines);
    }

    /** Default schemas and extensions are also created in template1 and postgres. */
    private List<DatabaseSpec> builtInDatabases(Optional<Value> declared) {
        if (common.schemas().present().isEmpty()
                && common.extensions().present().isEmpty()) {
            return List.of();
        }
        return Stream.of(TEMPLATE, MAINTENANCE)
                .filter(name -> !isIn(declared, name))
                .map(name -> new DatabaseSpec(
                        name,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        -1,
                        false,
                        common.schemas().present(),
                        common.extensions().present(),
                        Optional.empty(),
                        Optional.of(common.places())
                                .filter(places -> !places.isEmpty())
                                .map(DatabaseDetails::ofExtensionsIn)))
                .toList();
    }

    private static boolean isIn(Optional<Value> databases, DatabaseName name) {
        return databases.map(Value::node).filter(Sequence.class::isInstance).map(Sequence.class::cast).stream()
                .flatMap(list -> list.items().stream())
                .filter(Mapping.class::isInstance)
                .map(item -> ((Mapping) item).entries().get("name"))
                .anyMatch(node -> node instanceof Scalar scalar && scalar.text().equals(name.value()));
    }

    private Optional<DatabaseName> name(RecordFields fields) {
        var at = fields.get("name");
        if (at.isEmpty()) {
            return reader.refuse(fields.value(), NAME_RULE);
        }
        return at.flatMap(value -> reader.named(value, NAME_RULE, DatabaseName::new)
                .flatMap(name -> {
                    if (name.value().equals("template0") || name.value().equals("template1")) {
                        return reader.refuse(value, NAME_RULE);
                    }
                    var before = places.putIfAbsent(name, value);
                    return before == null
                            ? Optional.of(name)
                            : reader.refuse(
                                    value, "duplicate database: also declared at line %d".formatted(before.line()));
                }));
    }

    private DatabaseSpec database(DatabaseName name, RecordFields fields) {
        var names = common.with(schemas(
                        reader,
                        fields.list("schemas", "schemas must be a list of names"),
                        "pg_databases[].schemas",
                        "owner"))
                .with(extensions(
                        reader,
                        fields.list("extensions", "extensions must be a list of names"),
                        "pg_databases[].extensions"));
        var absent = new Absent(names.schemas().absent(), names.extensions().absent());
        var barred = fields.flag("revokeconn", false);
        var details = new DatabaseDetails(
                fields.parameters(),
                names.places(),
                fields.get("revokeconn")
                        .flatMap(reader::bool)
                        .map(revoked -> !revoked)
                        .filter(connect -> connect),
                fields.word("lc_collate"),
                fields.word("lc_ctype"),
                fields.get("is_template").flatMap(reader::bool),
                Optional.of(absent).filter(some -> !some.equals(Absent.NONE)),
                Optional.of(alwaysAdmitted).filter(some -> barred && !some.isEmpty()),
                fields.get("allowconn").flatMap(reader::bool),
                provider(fields),
                Optional.of(schemaOwners(fields)).filter(owners -> !owners.isEmpty()),
                Optional.of(creation(name, fields)).filter(some -> !some.equals(Creation.DEFAULT)));
        return new DatabaseSpec(
                name,
                fields.get("owner").flatMap(this::owner),
                template(fields),
                fields.word("encoding"),
                fields.word("locale"),
                fields.connectionLimit(),
                barred,
                names.schemas().present(),
                names.extensions().present(),
                fields.text("comment"),
                Optional.of(details).filter(some -> !some.equals(DatabaseDetails.NONE)));
    }

    private SortedMap<String, RoleName> schemaOwners(RecordFields fields) {
        var owners = new TreeMap<String, RoleName>();
        for (var item : fields.list("schemas", "schemas must be a list of names")) {
            if (item.node() instanceof Mapping schema
                    && schema.entries().get("name") instanceof Scalar name
                    && schema.entries().get("owner") instanceof Scalar owner
                    && RecordFields.isDeclaredPresent(reader, item)) {
                owner(item.field("owner", owner)).ifPresent(role -> owners.put(name.text(), role));
            }
        }
        return owners;
    }

    private Optional<LocaleProvider> provider(RecordFields fields) {
        var provider = fields.get("locale_provider").flatMap(at -> provider(at, fields));
        if (provider.filter(some -> some.kind() == LocaleProvider.Kind.ICU).isEmpty()) {
            fields.given("icu_rules").ifPresent(at -> reader.refuse(at, "icu_rules requires locale_provider: icu"));
        }
        return provider;
    }

    private Optional<LocaleProvider> provider(Value at, RecordFields fields) {
        var rule = "locale_provider must be libc, icu or builtin";
        return reader.text(at, rule).flatMap(word -> switch (word) {
            case "libc" -> Optional.empty();
            case "icu" ->
                Optional.of(new LocaleProvider(
                        LocaleProvider.Kind.ICU,
                        fields.word("icu_locale"),
                        fields.given("icu_rules").flatMap(rules -> reader.text(rules, "icu_rules must be a string"))));
            case "builtin" ->
                Optional.of(new LocaleProvider(
                        LocaleProvider.Kind.BUILTIN, fields.word("builtin_locale"), Optional.empty()));
            default -> reader.refuse(at, rule);
        });
    }

    private Creation creation(DatabaseName database, RecordFields fields) {
        fields.given("baseline").flatMap(baselineReader::read).ifPresent(sql -> baselines.put(database, sql));
        var strategies = "strategy must be wal_log or file_copy";
        var tablespaces = "tablespace must be a name of 1 to 63 bytes other than pg_global";
        return new Creation(
                fields.given("strategy")
                        .flatMap(at -> reader.named(
                                at, strategies, text -> Creation.Strategy.valueOf(text.toUpperCase(Locale.ROOT)))),
                fields.given("tablespace")
                        .flatMap(at -> reader.named(at, tablespaces, DatabaseName::new)
                                .map(DatabaseName::value)
                                .filter(name -> !name.equals("pg_global"))
                                .or(() -> reader.refuse(at, tablespaces))),
                Optional.ofNullable(baselines.get(database)).map(BaselineReader::digest));
    }

    private Optional<String> template(RecordFields fields) {
        return fields.get("template")
                .flatMap(at -> reader.named(at, "template must be a database name", DatabaseName::new)
                        .map(DatabaseName::value));
    }

    private Optional<RoleName> owner(Value at) {
        return reader.named(at, OWNER_RULE, RoleName::new)
                .filter(role -> declared.contains(role)
                        || role.equals(InventoryKeys.SUPERUSER)
                        || RoleReader.DEFAULT_ROLES.contains(role))
                .or(() -> reader.refuse(at, OWNER_RULE));
    }

    /**
     * The schemas in a list of texts, or of mappings with a name.
     *
     * @param actedOn the supported fields of a mapping, besides {@code name} and {@code state}
     */
    public static Names schemas(TypedReader reader, List<Value> items, String list, String... actedOn) {
        var fields = Stream.concat(Stream.of("state"), Stream.of(actedOn)).toArray(String[]::new);
        var names = new LinkedHashMap<String, Boolean>();
        items.forEach(item -> RecordFields.nameOf(reader, item, list, fields)
                .flatMap(at -> name(reader, at, list))
                .ifPresent(name -> names.put(name, RecordFields.isDeclaredPresent(reader, item))));
        return new Names(new DesiredPresence<>(names), new DesiredPresence<>(Map.of()), new TreeMap<>());
    }

    /** The extensions in such a list, each with its schema if one is declared. */
    public static Names extensions(TypedReader reader, List<Value> items, String list) {
        var places = new TreeMap<String, String>();
        var names = new LinkedHashMap<String, Boolean>();
        for (var item : items) {
            RecordFields.nameOf(reader, item, list, "schema", "state")
                    .flatMap(at -> name(reader, at, list))
                    .ifPresent(extension -> {
                        names.put(extension, RecordFields.isDeclaredPresent(reader, item));
                        if (item.node() instanceof Mapping fields) {
                            fields.get("schema")
                                    .flatMap(node -> name(reader, item.field("schema", node), list))
                                    .ifPresent(schema -> places.put(extension, schema));
                        }
                    });
        }
        return new Names(new DesiredPresence<>(Map.of()), new DesiredPresence<>(names), places);
    }

    private static Optional<String> name(TypedReader reader, Value at, String list) {
        return reader.named(at, "each item of %s must be a name of 1 to 63 bytes".formatted(list), DatabaseName::new)
                .map(DatabaseName::value);
    }
}
