package io.matriarch.agent.sidecar;

import io.matriarch.agent.internal.access.AdmittedNetworks;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the sidecars that should run beside an instance, with their configuration. Pure. */
public final class Entourage {

    private Entourage() {}

    /**
     * These depend only on the configuration and on who is primary.
     *
     * @param quietFilter see {@link HaproxyVersion#takesFilter}
     * @param collectors see {@link PostgresExporter#collectorsOf}
     */
    static List<Sidecar> withoutPoolers(
            Situation situation, boolean quietFilter, List<String> collectors, AdmittedNetworks admitted) {
        return Stream.of(
                        Haproxy.of(situation, quietFilter, admitted),
                        PostgresExporter.of(situation, collectors)
                                .map(exporter -> ExporterProxy.isNeeded(situation.config(), collectors)
                                        ? ExporterProxy.hidden(exporter, situation.config())
                                        : exporter),
                        PostgresExporter.ofPooler(situation),
                        BackupServer.of(situation))
                .flatMap(Optional::stream)
                .toList();
    }
}
