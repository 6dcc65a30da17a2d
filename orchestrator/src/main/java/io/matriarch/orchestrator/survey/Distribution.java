package io.matriarch.orchestrator.survey;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A family of Linux distributions, for remedies in its own terms. Plans name Debian's packages. */
public enum Distribution {
    DEBIAN,
    UBUNTU,
    RHEL;

    /** An unknown system gets Debian's names. */
    public static Distribution of(HostFacts facts) {
        var ids = List.of(facts.answer("host", "distribution").orElse("").split(" ", -1));
        if (ids.contains("ubuntu")) {
            return UBUNTU;
        }
        return Stream.of("rhel", "centos", "fedora").anyMatch(ids::contains) ? RHEL : DEBIAN;
    }

    public String postgresRepository() {
        return this == RHEL ? "yum.postgresql.org" : "apt.postgresql.org";
    }

    public List<String> packages(List<String> ofDebian) {
        return this == RHEL
                ? ofDebian.stream().flatMap(Distribution::onRhel).distinct().toList()
                : ofDebian;
    }

    private static Stream<String> onRhel(String name) {
        if (name.startsWith("postgresql-")) {
            return Stream.of("-server", "-contrib").map(part -> name.replace("-", "") + part);
        }
        return switch (name) {
            case "postgresql" -> onRhel("postgresql-" + ProgramVersions.POSTGRESQL.onDebian13);
            case "etcd-server", "etcd-client" -> Stream.of("etcd");
            case "iproute2" -> Stream.of("iproute");
            case "iputils-arping" -> Stream.of("iputils");
            case "prometheus-postgres-exporter" -> Stream.of(ProgramVersions.EXPORTER.title);
            default -> Stream.of(name);
        };
    }

    /** How to install the counterparts of these packages. */
    public String remedy(List<String> ofDebian) {
        var apt = "run matriarch prepare INVENTORY, or as root: apt-get install " + String.join(" ", ofDebian);
        return switch (this) {
            case DEBIAN -> apt;
            case UBUNTU ->
                apt
                        + "; most sidecars are in universe (add-apt-repository universe), and other versions of PostgreSQL, for /usr/lib/postgresql/VERSION/bin, at "
                        + postgresRepository();
            case RHEL -> withDnf(packages(ofDebian));
        };
    }

    private String withDnf(List<String> packages) {
        var parts = new ArrayList<String>();
        var rpms = packages.stream()
                .filter(name -> !name.equals(ProgramVersions.EXPORTER.title))
                .toList();
        if (!rpms.isEmpty()) {
            parts.add("as root, with the repositories of %s and EPEL: dnf install %s"
                    .formatted(postgresRepository(), String.join(" ", rpms)));
        }
        if (rpms.stream().anyMatch(name -> name.startsWith("postgresql"))) {
            parts.add("for a PostgreSQL outside /usr/pgsql-VERSION/bin, set matriarch.postgres.bin-directory");
        }
        if (rpms.contains("etcd")) {
            parts.add("etcd is in the repository pgdg-rhelN-extras, and has to be configured and started by hand");
        }
        if (rpms.size() < packages.size()) {
            parts.add(
                    "copy postgres_exporter from its project's release to /usr/local/bin, or set pg_exporter_enabled: false");
        }
        return String.join("; ", parts);
    }
}
