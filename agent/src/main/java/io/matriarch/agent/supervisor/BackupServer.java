package io.matriarch.agent.supervisor;

import io.matriarch.agent.backup.BackrestServer;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.protocol.backup.BackupSecrets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The sidecar that runs a {@link BackrestServer}. */
final class BackupServer {

    private BackupServer() {}

    /** Absent unless backups are taken from a standby. With the replication password in its key, a rotation replaces that too. */
    static Optional<Sidecar> of(SidecarFacts facts) {
        var config = facts.config();
        var port = config.settings()
                .sidecars()
                .backups()
                .flatMap(backups -> backups.options().standbyPort());
        var key = config.backupSecrets().map(secrets -> secrets.byName().get(BackupSecrets.SERVER_KEY));
        if (port.isEmpty() || key.isEmpty()) {
            return Optional.empty();
        }
        var files = BackrestServer.files(
                Path.of(config.baseDirectory(), config.instance().value()),
                config.instance().cluster(),
                config.address(),
                port.get(),
                List.of(key.get(), config.replicationPassword()));
        return Optional.of(new Sidecar(
                BackrestServer.NAME,
                "pgbackrest",
                BackrestServer.COMMAND,
                files,
                List.of(),
                new Sidecar.Reload.Restart(),
                Optional.empty(),
                List.of()));
    }
}
