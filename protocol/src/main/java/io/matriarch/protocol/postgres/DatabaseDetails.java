package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.RoleName;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The less common settings of a database.
 *
 * @param parameters PostgreSQL's settings for sessions in this database, by name; {@code DEFAULT} takes one back
 * @param extensionSchemas the declared schema of each extension that has one
 * @param connect whether PUBLIC may connect, if declared
 * @param collation LC_COLLATE, if it differs from the locale
 * @param characterType LC_CTYPE, if it differs from the locale
 * @param template IS_TEMPLATE, if declared
 * @param absent what is dropped from it, where anything is declared to be
 * @param guests the roles that may connect besides the owner, where PUBLIC may not
 * @param open ALLOW_CONNECTIONS, if declared
 * @param provider of its locale, where that is not the C library
 * @param schemaOwners of schemas that do not belong to the owner of the database, where there are any
 * @param creation the options that apply only when it is created, if any
 */
public record DatabaseDetails(
        SortedMap<String, String> parameters,
        SortedMap<String, String> extensionSchemas,
        Optional<Boolean> connect,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> collation,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> characterType,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> template,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Absent> absent,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<RoleName>> guests,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> open,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<LocaleProvider> provider,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, RoleName>> schemaOwners,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Creation> creation) {

    public static final DatabaseDetails NONE = ofExtensionsIn(new TreeMap<>());

    public DatabaseDetails {
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        extensionSchemas = Collections.unmodifiableSortedMap(new TreeMap<>(extensionSchemas));
        guests = guests.map(List::copyOf);
        schemaOwners = schemaOwners.map(owners -> Collections.unmodifiableSortedMap(new TreeMap<>(owners)));
    }

    /** With only the schemas of extensions. */
    public static DatabaseDetails ofExtensionsIn(SortedMap<String, String> schemas) {
        return new DatabaseDetails(
                new TreeMap<>(),
                schemas,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * A locale provider other than libc.
     *
     * @param locale the provider's name for the locale
     * @param rules additional ICU collation rules; from PostgreSQL 16 on
     */
    public record LocaleProvider(
            Kind kind,
            Optional<String> locale,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> rules) {

        /** As PostgreSQL calls them. */
        public enum Kind {
            ICU,
            BUILTIN
        }
    }

    /**
     * Options of CREATE DATABASE.
     *
     * @param strategy by which its template is copied; PostgreSQL has a choice from 15 on
     * @param tablespace if it differs from the template's
     * @param baseline a digest of the SQL that initializes it; the SQL itself is in the secret store
     */
    public record Creation(
            Optional<Strategy> strategy,
            Optional<String> tablespace,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> baseline) {

        public static final Creation DEFAULT = new Creation(Optional.empty(), Optional.empty(), Optional.empty());

        /** As PostgreSQL calls them. */
        public enum Strategy {
            /** Block by block, through the WAL. */
            WAL_LOG,
            /** File by file, between two checkpoints. */
            FILE_COPY
        }
    }

    /** Schemas and extensions that are declared absent. */
    public record Absent(List<String> schemas, List<String> extensions) {

        public static final Absent NONE = new Absent(List.of(), List.of());

        public Absent {
            schemas = List.copyOf(schemas);
            extensions = List.copyOf(extensions);
        }
    }
}
