package io.matriarch.core.catalog;

import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.spec.CatalogObject;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.Destruction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What an {@code apply} or a restore would drop or overwrite in the catalog, for plans and dry runs. */
public final class CatalogPlans {

    private CatalogPlans() {}

    /**
     * The drops of an {@code apply}, the passwords that it replaces, and the manual changes that it reverts.
     *
     * @param drift the primary's answer, after it was asked for {@link CatalogDecisions#wantedDrops}
     */
    public static List<Destruction> ofApply(ClusterState state, ClusterSettings next, DriftReport drift) {
        var all = new ArrayList<Destruction>();
        CatalogDecisions.drops(state, next, drift.findings()).forEach(object -> all.add(destruction(object)));
        for (var difference : drift.differences()) {
            var parts = difference.split(": ", 2);
            var statements = parts[parts.length - 1];
            // Nothing is lost where an object is created, or a privilege granted.
            if (statements.startsWith("CREATE ") || parts[0].startsWith("slot ")) {
                continue;
            }
            if (statements.contains("\" PASSWORD ...")) {
                all.add(new Destruction(Destruction.Kind.PASSWORD, "the present password of " + parts[0]));
            }
            if (Stream.of(statements.split(", (?=ALTER |COMMENT |GRANT |REVOKE )"))
                    .anyMatch(CatalogPlans::overwritesSetting)) {
                all.add(new Destruction(Destruction.Kind.SETTING, "the manual changes to " + parts[0]));
            }
        }
        return all;
    }

    /** The passwords that a restore sets again, whatever they were at its recovery target. */
    public static List<Destruction> ofRestore(ClusterSettings settings) {
        return settings.roles().stream()
                .filter(role -> role.passwordRevision() > 0)
                .map(role -> new Destruction(
                        Destruction.Kind.PASSWORD,
                        "the restored password of role %s, if it is not the declared one".formatted(role.name())))
                .toList();
    }

    private static boolean overwritesSetting(String statement) {
        return !statement.startsWith("GRANT ")
                && !statement.startsWith("ALTER DEFAULT PRIVILEGES ")
                && !statement.endsWith("\" PASSWORD ...");
    }

    public static Destruction destruction(CatalogObject object) {
        var kind = switch (object.kind()) {
            case EXTENSION -> Destruction.Kind.EXTENSION;
            case SCHEMA -> Destruction.Kind.SCHEMA;
            case DATABASE -> Destruction.Kind.DATABASE;
            case ROLE -> Destruction.Kind.ROLE;
        };
        return new Destruction(kind, object.describe());
    }
}
