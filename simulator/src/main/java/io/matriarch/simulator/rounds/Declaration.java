package io.matriarch.simulator.rounds;

import io.matriarch.simulator.lab.Lab;
import java.util.stream.Collectors;

/** The parts of the lab's inventory that rounds change. */
record Declaration(int sharedBuffersMegabytes, boolean tls, boolean backups) {

    /** A change that needs a restart. */
    Declaration withOtherBuffers() {
        return new Declaration(sharedBuffersMegabytes == 32 ? 40 : 32, tls, backups);
    }

    /** An adoption refuses to replace certificates or archive_command. */
    Declaration forAdoption() {
        return new Declaration(sharedBuffersMegabytes, false, false);
    }

    String inventory(Lab lab) {
        var hosts = lab.hosts().stream()
                .map(host -> "%s: { pg_seq: %d, pg_role: %s }"
                        .formatted(
                                host.address(),
                                host.instance().seq(),
                                host.instance().seq() == 1 ? "primary" : "replica"))
                .collect(Collectors.joining(", "));
        return """
                all:
                  children:
                    %1$s:
                      hosts: { %2$s }
                      vars:
                        pg_cluster: %1$s
                        pg_rto: %3$d
                        pg_rpo: 0
                        pg_parameters: { shared_buffers: %4$dMB, max_connections: 60, min_wal_size: 32MB, max_wal_size: 128MB }
                        pg_tls: %5$s
                        pgbackrest_enabled: %6$s
                        pgbackrest_method: local
                        pgbackrest_repo: { local: { path: %7$s, retention_full: 2 } }
                        pg_exporter_enabled: false
                        pgbouncer_exporter_enabled: false
                        pg_users: [ { name: %8$s, password: %8$s } ]
                        pg_databases: [ { name: %8$s, owner: %8$s, extensions: [ { name: amcheck } ] } ]
                """.formatted(
                        lab.cluster(),
                        hosts,
                        lab.settings().rto().toSeconds(),
                        sharedBuffersMegabytes,
                        tls,
                        backups,
                        lab.files().nodes().resolve("backups"),
                        lab.login());
    }
}
