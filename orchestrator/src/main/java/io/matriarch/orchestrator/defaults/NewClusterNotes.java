package io.matriarch.orchestrator.defaults;

import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DefaultParameters;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** What the plan of a new cluster says about the choices that its clients will meet. */
public final class NewClusterNotes {
    private NewClusterNotes() {}

    public static List<String> of(ClusterSettings settings) {
        var notes = new ArrayList<String>();
        var inside = settings.databaseSettings();
        if (inside.origin().isEmpty() && inside.upstream().isEmpty()) {
            notes.add(locale(settings));
        }
        settings.sidecars().pooler().ifPresent(pooler -> notes.addAll(pooling(settings, pooler)));
        if (new DefaultParameters(settings).arePigstys()
                && !settings.parameters().containsKey("log_statement")) {
            notes.add("pg_defaults: pigsty logs DDL, and with it the passwords of CREATE ROLE and ALTER ROLE");
        }
        return notes;
    }

    private static String locale(ClusterSettings settings) {
        var characters = settings.value(NamedSetting.LC_CTYPE).orElse(settings.locale());
        return "the encoding is %s, and the locale lc_collate=%s, lc_ctype=%s%s"
                .formatted(
                        settings.encoding(),
                        settings.value(NamedSetting.LC_COLLATE).orElse(settings.locale()),
                        characters,
                        List.of("C", "POSIX").contains(characters)
                                ? "; lower, ILIKE and text search may then know only ASCII"
                                : "");
    }

    private static List<String> pooling(ClusterSettings settings, PoolerSpec pooler) {
        var pooled = ports(settings, pooler.port());
        if (pooled.isEmpty()) {
            return List.of();
        }
        var direct = ports(settings, settings.port());
        var logins =
                ("PgBouncer (port %s) knows the declared databases and users, and refuses startup options such as `options` and"
                                + " currentSchema for every role; other clients connect to port %s")
                        .formatted(pooled, direct.isEmpty() ? settings.port() : direct);
        return pooler.hasTransactionPools()
                ? List.of(
                        logins,
                        "in transaction pooling, clients get each other's settings, advisory locks and temporary tables, and no notifications")
                : List.of(logins);
    }

    private static String ports(ClusterSettings settings, int destination) {
        return settings.sidecars().services().stream()
                .filter(service -> service.destinationPort() == destination)
                .map(service -> Integer.toString(service.port()))
                .collect(Collectors.joining(" or "));
    }
}
