package io.matriarch.agent.sidecar;

import io.matriarch.agent.internal.access.HostAccess;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Which programs shall run around an instance, and how: follows from the situation alone. */
public final class Entourage {

    private Entourage() {}

    /** All that shall run; a program that is not among them is stopped. */
    public static List<Sidecar> of(Situation situation) {
        return of(situation, false, true, List.of(), HostAccess.unknown());
    }

    /**
     * @param preparedStatements whether the installed PgBouncer has {@code max_prepared_statements}
     * @param quietFilter see {@link HaproxyVersion#takesFilter}
     * @param collectors see {@link PostgresExporter#collectorsOf}
     */
    static List<Sidecar> of(
            Situation situation,
            boolean preparedStatements,
            boolean quietFilter,
            List<String> collectors,
            HostAccess access) {
        if (situation.retired()) {
            return List.of();
        }
        var others = Stream.of(
                        Haproxy.of(situation, quietFilter),
                        PostgresExporter.of(situation, collectors),
                        PostgresExporter.ofPooler(situation),
                        BackupServer.of(situation))
                .flatMap(Optional::stream);
        return Stream.concat(others, Pgbouncer.of(situation, preparedStatements, access).stream())
                .toList();
    }
}
