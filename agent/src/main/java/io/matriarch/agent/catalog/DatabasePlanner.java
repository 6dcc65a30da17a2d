package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseDetails.Absent;
import io.matriarch.protocol.postgres.DatabaseDetails.Creation;
import io.matriarch.protocol.postgres.DatabaseDetails.LocaleProvider;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.Secret;
import java.sql.Array;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the statements that turn the existing databases into the declared ones. It drops no database. */
public final class DatabasePlanner {

    private static final int STRATEGY_SINCE = 15;
    private static final int ICU_RULES_SINCE = 16;

    /** The setting that marks a new database whose baseline has not run yet. */
    private static final String LACKING = "matriarch.lacks_baseline";

    private DatabasePlanner() {}

    /**
     * An existing database. Its encoding and locale cannot change, and its tablespace stays, because moving it would
     * lock all clients out.
     *
     * @param mayConnect the roles that were granted CONNECT by name
     */
    public record Present(
            RoleName owner,
            int connectionLimit,
            boolean publicMayConnect,
            List<RoleName> mayConnect,
            boolean template,
            boolean open,
            Optional<String> comment,
            SortedMap<String, String> settings,
            String encoding,
            String tablespace) {}

    /** All databases by name. */
    static SortedMap<DatabaseName, Present> read(Connection connection) throws SQLException {
        var databases = new TreeMap<DatabaseName, Present>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT d.datname, pg_catalog.pg_get_userbyid(d.datdba), d.datconnlimit,
                               EXISTS (SELECT FROM pg_catalog.aclexplode(coalesce(d.datacl,
                                           pg_catalog.acldefault('d', d.datdba))) a
                                       WHERE a.grantee = 0 AND a.privilege_type = 'CONNECT'),
                               d.datistemplate, pg_catalog.shobj_description(d.oid, 'pg_database'),
                               (SELECT s.setconfig FROM pg_catalog.pg_db_role_setting s
                                WHERE s.setdatabase = d.oid AND s.setrole = 0),
                               array(SELECT pg_catalog.pg_get_userbyid(a.grantee) FROM pg_catalog.aclexplode(d.datacl) a
                                     WHERE a.grantee <> 0 AND a.privilege_type = 'CONNECT'),
                               d.datallowconn, pg_catalog.pg_encoding_to_char(d.encoding), t.spcname
                        FROM pg_catalog.pg_database d JOIN pg_catalog.pg_tablespace t ON t.oid = d.dattablespace
                        """)) {
            while (rows.next()) {
                var name = CatalogNames.database(rows.getString(1));
                if (name.isEmpty()) {
                    continue;
                }
                databases.put(
                        name.get(),
                        new Present(
                                CatalogNames.role(rows.getString(2)),
                                rows.getInt(3),
                                rows.getBoolean(4),
                                names(rows.getArray(8)),
                                rows.getBoolean(5),
                                rows.getBoolean(9),
                                Optional.ofNullable(rows.getString(6)),
                                SessionSettings.of(rows.getArray(7)),
                                rows.getString(10),
                                rows.getString(11)));
            }
        }
        return databases;
    }

    private static List<RoleName> names(Array array) throws SQLException {
        var names = new ArrayList<RoleName>();
        for (var name : (Object[]) array.getArray()) {
            names.add(CatalogNames.role(name.toString()));
        }
        return names;
    }

    /**
     * The statements to run in the maintenance database.
     *
     * @param guests the roles that may connect to every database
     * @param major version of the server
     */
    public static List<SqlStep> plan(
            DatabaseSpec spec, Map<DatabaseName, Present> present, List<RoleName> guests, int major) {
        var steps = new ArrayList<SqlStep>();
        var object = "database " + spec.name();
        var name = Quoting.identifier(spec.name().value());
        var existing = Optional.ofNullable(present.get(spec.name()));
        if (existing.isEmpty()) {
            steps.add(new SqlStep(object, "CREATE DATABASE " + name + options(spec, major)));
            spec.detailsOrNone()
                    .creation()
                    .flatMap(Creation::baseline)
                    .ifPresent(_ ->
                            steps.add(new SqlStep(object, "ALTER DATABASE %s SET %s TO on".formatted(name, LACKING))));
        } else {
            steps.addAll(alterations(spec, object, name, existing.get()));
        }
        if (major < ICU_RULES_SINCE
                && spec.detailsOrNone()
                        .provider()
                        .flatMap(LocaleProvider::rules)
                        .isPresent()) {
            steps.add(SqlStep.refusal(object, "icu_rules", ICU_RULES_SINCE));
        }
        if (spec.revokeConnect()) {
            var lacking = Stream.concat(guests.stream(), spec.detailsOrNone().guests().orElse(List.of()).stream())
                    .distinct()
                    .filter(role -> existing.filter(there -> there.mayConnect().contains(role))
                            .isEmpty())
                    .map(role -> Quoting.identifier(role.value()))
                    .collect(Collectors.joining(", "));
            if (!lacking.isEmpty()) {
                steps.add(new SqlStep(object, "GRANT CONNECT ON DATABASE " + name + " TO " + lacking));
            }
        }
        if (spec.revokeConnect() && existing.map(Present::publicMayConnect).orElse(true)) {
            steps.add(new SqlStep(object, "REVOKE CONNECT ON DATABASE " + name + " FROM PUBLIC"));
        } else if (spec.detailsOrNone().connect().orElse(false)
                && !existing.map(Present::publicMayConnect).orElse(true)) {
            steps.add(new SqlStep(object, "GRANT CONNECT ON DATABASE " + name + " TO PUBLIC"));
        }
        spec.detailsOrNone()
                .template()
                .filter(wanted -> !wanted.equals(existing.map(Present::template).orElse(false)))
                .ifPresent(
                        wanted -> steps.add(new SqlStep(object, "ALTER DATABASE " + name + " IS_TEMPLATE " + wanted)));
        steps.addAll(SessionSettings.plan(
                object,
                "ALTER DATABASE " + name,
                spec.detailsOrNone().parameters(),
                existing.map(Present::settings).orElseGet(Collections::emptySortedMap)));
        spec.comment()
                .filter(comment ->
                        !existing.flatMap(Present::comment).orElse("").equals(comment))
                .ifPresent(comment -> steps.add(
                        new SqlStep(object, "COMMENT ON DATABASE " + name + " IS " + Quoting.literal(comment))));
        return steps;
    }

    /** Whether its baseline has not run yet. */
    static boolean lacksBaseline(Present database) {
        return database.settings().containsKey(LACKING);
    }

    /**
     * Runs the baseline once, in one transaction unless it commits by itself. Logging is turned off, because it may
     * contain passwords.
     */
    static List<SqlStep> planBaseline(DatabaseSpec spec, Secret baseline) {
        var name = Quoting.identifier(spec.name().value());
        return Stream.of(
                        "SET log_statement TO none",
                        "SET log_min_duration_statement TO -1",
                        "SET log_min_error_statement TO panic",
                        "ALTER DATABASE %s RESET %s;\n".formatted(name, LACKING) + baseline.value())
                .map(sql -> new SqlStep("baseline of " + spec.name(), sql))
                .toList();
    }

    /** The statements to run after its contents have been created. */
    static List<SqlStep> planClosing(DatabaseSpec spec) {
        return spec.detailsOrNone().open().filter(open -> !open).stream()
                .map(_ -> allowConnections(spec, false))
                .toList();
    }

    private static SqlStep allowConnections(DatabaseSpec spec, boolean allowed) {
        return new SqlStep(
                "database " + spec.name(),
                "ALTER DATABASE " + Quoting.identifier(spec.name().value()) + " ALLOW_CONNECTIONS " + allowed);
    }

    /** The schemas of a database with their owners, and its extensions. */
    public record Inside(SortedMap<String, RoleName> schemas, List<String> extensions) {}

    static Inside readInside(Connection connection) throws SQLException {
        var schemas = new TreeMap<String, RoleName>();
        var extensions = new ArrayList<String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT nspname, pg_catalog.pg_get_userbyid(nspowner) FROM pg_catalog.pg_namespace
                        UNION ALL SELECT extname, NULL FROM pg_catalog.pg_extension
                        """)) {
            while (rows.next()) {
                var owner = Optional.ofNullable(rows.getString(2));
                if (owner.isPresent()) {
                    schemas.put(rows.getString(1), CatalogNames.role(owner.get()));
                } else {
                    extensions.add(rows.getString(1));
                }
            }
        }
        return new Inside(schemas, extensions);
    }

    /** The statements to run inside the database. */
    public static List<SqlStep> planInside(DatabaseSpec spec, Inside present) {
        var steps = new ArrayList<SqlStep>();
        for (var schema : lacking(spec.schemas(), present.schemas().keySet())) {
            steps.add(new SqlStep(
                    "schema " + spec.name() + "." + schema,
                    "CREATE SCHEMA IF NOT EXISTS " + Quoting.identifier(schema)
                            + spec.owner()
                                    .map(owner -> " AUTHORIZATION " + Quoting.identifier(owner.value()))
                                    .orElse("")));
        }
        spec.detailsOrNone()
                .schemaOwners()
                .ifPresent(owners -> owners.forEach((schema, owner) -> {
                    if (!owner.equals(present.schemas().get(schema))) {
                        steps.add(new SqlStep(
                                "schema " + spec.name() + "." + schema,
                                "ALTER SCHEMA " + Quoting.identifier(schema) + " OWNER TO "
                                        + Quoting.identifier(owner.value())));
                    }
                }));
        for (var extension : lacking(spec.extensions(), present.extensions())) {
            steps.add(new SqlStep(
                    "extension " + extension + " in " + spec.name(),
                    "CREATE EXTENSION IF NOT EXISTS " + Quoting.identifier(extension)
                            + Optional.ofNullable(spec.detailsOrNone()
                                            .extensionSchemas()
                                            .get(extension))
                                    .map(schema -> " SCHEMA " + Quoting.identifier(schema))
                                    .orElse("")
                            + " CASCADE"));
        }
        return steps;
    }

    /**
     * Drops what a new database must not inherit from its template. It uses no CASCADE, and goes backwards because
     * later extensions may depend on earlier ones.
     */
    public static List<SqlStep> planDrops(DatabaseSpec spec, Inside present) {
        var steps = new ArrayList<SqlStep>();
        var absent = spec.detailsOrNone().absent().orElse(Absent.NONE);
        for (var extension : absent.extensions().reversed()) {
            if (!present.extensions().contains(extension)) {
                continue;
            }
            steps.add(new SqlStep(
                    "extension " + extension + " in " + spec.name(),
                    "DROP EXTENSION IF EXISTS " + Quoting.identifier(extension)));
        }
        for (var schema : absent.schemas()) {
            if (!present.schemas().containsKey(schema)) {
                continue;
            }
            steps.add(new SqlStep(
                    "schema " + spec.name() + "." + schema, "DROP SCHEMA IF EXISTS " + Quoting.identifier(schema)));
        }
        return steps;
    }

    private static List<String> lacking(List<String> declared, Collection<String> present) {
        return declared.stream().filter(name -> !present.contains(name)).toList();
    }

    private static List<SqlStep> alterations(DatabaseSpec spec, String object, String name, Present existing) {
        var steps = new ArrayList<SqlStep>();
        spec.encoding()
                .filter(encoding -> !plain(encoding).equals(plain(existing.encoding())))
                .ifPresent(_ -> steps.add(SqlStep.refusal(
                        object,
                        "its encoding is %s and cannot be changed after CREATE DATABASE"
                                .formatted(existing.encoding()))));
        spec.detailsOrNone()
                .creation()
                .flatMap(Creation::tablespace)
                .filter(tablespace -> !tablespace.equals(existing.tablespace()))
                .ifPresent(_ -> steps.add(SqlStep.refusal(
                        object,
                        "its tablespace is %s; move it with ALTER DATABASE ... SET TABLESPACE"
                                .formatted(existing.tablespace()))));
        spec.owner()
                .filter(owner -> !owner.equals(existing.owner()))
                .ifPresent(owner -> steps.add(new SqlStep(
                        object, "ALTER DATABASE " + name + " OWNER TO " + Quoting.identifier(owner.value()))));
        if (spec.detailsOrNone().open().orElse(false) && !existing.open()) {
            steps.add(allowConnections(spec, true));
        }
        if (spec.connectionLimit() != existing.connectionLimit()) {
            steps.add(new SqlStep(object, "ALTER DATABASE " + name + " CONNECTION LIMIT " + spec.connectionLimit()));
        }
        return steps;
    }

    /** UTF8, utf-8 and UTF_8 are the same to PostgreSQL. */
    private static String plain(String encoding) {
        return encoding.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    private static String options(DatabaseSpec spec, int major) {
        var options = new StringBuilder();
        spec.owner().ifPresent(owner -> options.append(" OWNER ").append(Quoting.identifier(owner.value())));
        var collation = spec.detailsOrNone().collation().or(spec::locale);
        // A cluster's own character classes may be those of UTF-8, which no other encoding can have.
        var characterType = spec.detailsOrNone()
                .characterType()
                .or(spec::locale)
                .or(() -> spec.encoding()
                        .filter(name -> spec.template().orElse("template0").equals("template0")
                                && !plain(name).matches("utf8|unicode"))
                        .map(_ -> collation.orElse("C")));
        // Only template0 allows another encoding or locale than its own.
        var template = spec.template()
                .or(() -> Optional.of("template0")
                        .filter(_ -> Stream.of(
                                        spec.encoding(),
                                        collation,
                                        characterType,
                                        spec.detailsOrNone().provider())
                                .anyMatch(Optional::isPresent)));
        template.ifPresent(name -> options.append(" TEMPLATE ").append(Quoting.identifier(name)));
        spec.encoding().ifPresent(name -> options.append(" ENCODING ").append(Quoting.literal(name)));
        collation.ifPresent(name -> options.append(" LC_COLLATE ").append(Quoting.literal(name)));
        characterType.ifPresent(name -> options.append(" LC_CTYPE ").append(Quoting.literal(name)));
        spec.detailsOrNone().provider().ifPresent(provider -> {
            options.append(" LOCALE_PROVIDER ").append(provider.kind());
            provider.locale()
                    .ifPresent(name -> options.append(' ')
                            .append(provider.kind())
                            .append("_LOCALE ")
                            .append(Quoting.literal(name)));
            provider.rules()
                    .filter(_ -> major >= ICU_RULES_SINCE)
                    .ifPresent(rules -> options.append(" ICU_RULES ").append(Quoting.literal(rules)));
        });
        var creation = spec.detailsOrNone().creation().orElse(Creation.DEFAULT);
        creation.tablespace().ifPresent(name -> options.append(" TABLESPACE ").append(Quoting.identifier(name)));
        // Older versions have only one strategy, and the result is the same.
        creation.strategy()
                .filter(_ -> major >= STRATEGY_SINCE)
                .ifPresent(strategy -> options.append(" STRATEGY ").append(strategy));
        return options.append(" CONNECTION LIMIT ")
                .append(spec.connectionLimit())
                .toString();
    }

    /** Whether a new database would inherit the builtin provider, which ignores the locale that it declares. */
    static boolean needsLibc(Connection connection, DatabaseSpec spec) throws SQLException {
        if (spec.detailsOrNone().provider().isPresent()
                || !spec.template().orElse("template0").equals("template0")) {
            return false;
        }
        var builtin = Sql.values(connection, """
                SELECT fields ->> 'datlocale' FROM pg_catalog.pg_database d, pg_catalog.to_jsonb(d) fields
                WHERE datname = 'template0' AND fields ->> 'datlocprovider' = 'b'""");
        return !builtin.isEmpty()
                && (spec.encoding().filter(name -> !plain(name).equals("utf8")).isPresent()
                        || Stream.of(
                                        spec.locale(),
                                        spec.detailsOrNone()
                                                .collation()
                                                .filter(name -> !name.matches("(?i)C(\\.UTF-?8)?")),
                                        spec.detailsOrNone().characterType())
                                .flatMap(Optional::stream)
                                .anyMatch(name -> !builtin.contains(name)));
    }
}
