package io.matriarch.orchestrator.survey;

import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.util.Optional;

/** The programs beside PostgreSQL that an inventory can turn on, and Debian's packages of them. */
public enum Sidecar {
    HAPROXY("haproxy", "haproxy"),
    PGBOUNCER("pgbouncer", "pgbouncer"),
    PGBACKREST("pgbackrest", "pgbackrest"),
    EXPORTER("prometheus-postgres-exporter", "prometheus-postgres-exporter"),
    IP("ip", "iproute2"),
    ARPING("arping", "iputils-arping");

    public final String program;
    public final String debianPackage;

    Sidecar(String program, String debianPackage) {
        this.program = program;
        this.debianPackage = debianPackage;
    }

    public boolean isUsedBy(SidecarSettings sidecars) {
        return switch (this) {
            case HAPROXY -> sidecars.balancer().isPresent();
            case PGBOUNCER -> sidecars.pooler().isPresent();
            case PGBACKREST -> sidecars.backups().isPresent();
            case EXPORTER ->
                sidecars.metrics().flatMap(MetricsSpec::postgresPort).isPresent();
            case IP, ARPING -> sidecars.virtualAddress().isPresent();
        };
    }

    /** The service that the package would start. The agent runs its own process instead. */
    public Optional<String> distributionUnit() {
        return switch (this) {
            case HAPROXY, PGBOUNCER, EXPORTER -> Optional.of(debianPackage + ".service");
            case PGBACKREST, IP, ARPING -> Optional.empty();
        };
    }
}
