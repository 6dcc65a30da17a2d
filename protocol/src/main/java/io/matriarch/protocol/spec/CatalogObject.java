package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.postgres.DatabaseDetails.Absent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A database, role, schema or extension that an inventory declares {@code state: absent}.
 *
 * @param database in which a schema or an extension is
 * @param oid present once the primary has found an object of that name
 */
public record CatalogObject(
        Kind kind,
        String name,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DatabaseName> database,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> oid) {

    /** The sorts of objects that can be dropped. */
    public enum Kind {
        EXTENSION,
        SCHEMA,
        DATABASE,
        ROLE
    }

    /** What {@code settings} declare absent, in the order of dropping: an extension may depend on those declared before it. */
    public static List<CatalogObject> absentIn(ClusterSettings settings) {
        var absent = new ArrayList<CatalogObject>();
        for (var spec : settings.databases()) {
            var inside = spec.detailsOrNone().absent().orElse(Absent.NONE);
            var database = Optional.of(spec.name());
            inside.extensions().reversed().forEach(name -> absent.add(named(Kind.EXTENSION, name, database)));
            inside.schemas().forEach(name -> absent.add(named(Kind.SCHEMA, name, database)));
        }
        for (var farewell : settings.databaseSettings().farewells()) {
            var kind = switch (farewell.kind()) {
                case DATABASE -> Kind.DATABASE;
                case ROLE -> Kind.ROLE;
            };
            absent.add(named(kind, farewell.name(), Optional.empty()));
        }
        return absent;
    }

    /** What {@code next} declares absent and {@code before} does not. A declaration that is in force has had its drop. */
    public static List<CatalogObject> newlyAbsent(ClusterSettings before, ClusterSettings next) {
        var used = absentIn(before);
        return absentIn(next).stream().filter(object -> !used.contains(object)).toList();
    }

    private static CatalogObject named(Kind kind, String name, Optional<DatabaseName> database) {
        return new CatalogObject(kind, name, database, Optional.empty());
    }

    /** The object that has this name now. */
    public CatalogObject withOid(long found) {
        return new CatalogObject(kind, name, database, Optional.of(found));
    }

    /** Its declaration, which names no OID. */
    public CatalogObject withoutOid() {
        return named(kind, name, database);
    }

    /** Its description in messages, such as {@code database shop (OID 16384)}. */
    public String describe() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + name
                + database.map(" in %s"::formatted).orElse("")
                + oid.map(" (OID %s)"::formatted).orElse("");
    }
}
