package io.matriarch.agent.supervisor;

import io.matriarch.agent.access.AdmittedNetworks;
import io.matriarch.agent.exporter.ExporterProxy;
import io.matriarch.agent.exporter.PostgresExporter;
import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the sidecars that should run beside an instance, with their configuration. Pure. */
public final class DesiredSidecars {

    private DesiredSidecars() {}

    /**
     * These depend only on the configuration and on who is primary.
     *
     * @param quietFilter see {@code HaproxyVersion.takesFilter}
     * @param collectors see {@link PostgresExporter#collectorsOf}
     */
    static List<Sidecar> withoutPoolers(
            SidecarFacts facts, boolean quietFilter, List<String> collectors, AdmittedNetworks admitted) {
        return Stream.of(
                        Haproxy.of(facts, quietFilter, admitted),
                        PostgresExporter.of(facts, collectors)
                                .map(exporter -> ExporterProxy.isNeeded(facts.config(), collectors)
                                        ? ExporterProxy.hidden(exporter, facts.config())
                                        : exporter),
                        PostgresExporter.ofPooler(facts),
                        BackupServer.of(facts))
                .flatMap(Optional::stream)
                .toList();
    }
}
