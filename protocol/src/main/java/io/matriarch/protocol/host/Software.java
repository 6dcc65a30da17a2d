package io.matriarch.protocol.host;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What a server's databases need of its host, as that server finds it.
 *
 * @param collations those in use that a library implements, by provider and locale
 * @param missing the extensions, libraries and locales in use that the host lacks
 * @param verified has no effect; release 0.4.0 set it after a passed check, and cannot read a report without it
 */
public record Software(SortedMap<String, Collation> collations, List<String> missing, boolean verified) {

    public static final Software NONE = new Software(new TreeMap<>(), List.of(), false);

    /** Of each kind, so that reports and the state stay small. */
    private static final int MOST = 64;

    /**
     * @param version of the library; empty where it has none
     * @param order a hash of a sorted sample
     * @param builtWith another version, if the catalog says that indexes were built with it
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Collation(String version, String order, Optional<String> builtWith) {}

    /** The kinds of entries in {@code missing}. Each entry begins with its kind's spelling, which journals and {@link SoftwareQuery} have too. */
    public enum Missing {
        /** A database refuses every login. It comes before {@link #LOCALE}, whose spelling it begins with. */
        LOGIN("locale or a library of database "),
        /** A database does not answer. */
        SURVEY("survey of database "),
        LOCALE("locale "),
        LIBRARY("library "),
        EXTENSION("extension ");

        private final String spelling;

        Missing(String spelling) {
            this.spelling = spelling;
        }

        /** The row for {@link Software#of} that reports {@code name} as missing. */
        public String row(String name) {
            return "missing|" + spelling + name.replace('|', '_');
        }

        private boolean isKindOf(String entry) {
            return Stream.of(values())
                    .filter(kind -> entry.startsWith(kind.spelling))
                    .findFirst()
                    .equals(Optional.of(this));
        }
    }

    public Software {
        collations = Collections.unmodifiableSortedMap(new TreeMap<>(collations));
        missing = List.copyOf(missing);
    }

    /** From the rows of {@link SoftwareQuery} in all databases. */
    public static Software of(Collection<String> rows) {
        var collations = new TreeMap<String, Collation>();
        var missing = new ArrayList<String>();
        for (var row : new TreeSet<>(rows)) {
            var fields = row.split("\\|", -1);
            if (fields.length == 2 && fields[0].equals("missing") && missing.size() < MOST) {
                missing.add(fields[1]);
            } else if (fields.length == 5 && fields[0].equals("collation") && collations.size() < MOST) {
                var builtWith =
                        Optional.of(fields[3]).filter(recorded -> !recorded.isEmpty() && !recorded.equals(fields[2]));
                collations.merge(
                        fields[1],
                        new Collation(fields[2], fields[4], builtWith),
                        (one, other) -> one.builtWith().isPresent() ? one : other);
            }
        }
        return new Software(collations, missing, false);
    }

    /** Another version always counts as different: a sample can miss a change, and amcheck sees only the present keys of B-trees. */
    public List<String> sortOrderDifferences(Software primary) {
        var found = new ArrayList<String>();
        collations.forEach((name, own) -> {
            var theirs = primary.collations.getOrDefault(name, own);
            var versions = own.version().equals(theirs.version())
                    ? ""
                    : " (version %s, not %s)".formatted(own.version(), theirs.version());
            if (!own.order().equals(theirs.order())) {
                found.add("sorts differently in the collation " + name + versions);
            } else if (!versions.isEmpty()) {
                found.add("may sort differently in the collation " + name + versions);
            }
        });
        return found;
    }

    /** All differences, each as a predicate for the member's name. */
    public List<String> differencesFrom(Software primary) {
        return Stream.concat(
                        sortOrderDifferences(primary).stream(),
                        missing.stream()
                                .filter(what -> !primary.missing.contains(what))
                                .map("lacks the %s"::formatted))
                .toList();
    }

    /** The same against its own catalog, for data that come from a backup, another site or an earlier operating system. */
    public List<String> differencesFromItsData() {
        var found = new ArrayList<String>();
        collations.forEach((name, own) -> own.builtWith()
                .ifPresent(
                        recorded -> found.add("has version %s of the collation %s, and indexes that were built with %s"
                                .formatted(own.version(), name, recorded))));
        found.addAll(differencesFrom(NONE));
        return found;
    }

    /** The same for a host that may have been patched since. */
    public Software withUnknownVersions() {
        var unknown = new TreeMap<>(collations);
        unknown.replaceAll((_, own) -> new Collation("unknown", own.order(), Optional.empty()));
        return new Software(unknown, missing, false);
    }

    /** The same as if nothing of that kind were missing. */
    public Software ignoring(Missing kind) {
        return new Software(
                collations,
                missing.stream().filter(what -> !kind.isKindOf(what)).toList(),
                verified);
    }

    /** Whether it lacks something of that kind that {@code other} does not lack. */
    public boolean lacks(Missing kind, Software other) {
        return missing.stream().anyMatch(what -> kind.isKindOf(what) && !other.missing.contains(what));
    }

    /** Whether something that this host lacks has kept a collation of {@code primary} from being compared. */
    public boolean hidesCollationOf(Software primary) {
        return !collations.keySet().containsAll(primary.collations.keySet())
                && Stream.of(Missing.LOGIN, Missing.SURVEY, Missing.LOCALE).anyMatch(kind -> lacks(kind, NONE));
    }
}
