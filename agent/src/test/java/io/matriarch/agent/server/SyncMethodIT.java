package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postmaster.Programs;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code recovery_init_sync_method} follows what the server's build supports. */
final class SyncMethodIT {

    /** Refuses a configuration with syncfs as a build without HAVE_SYNCFS does, and is the real server otherwise. */
    private static final String WITHOUT_SYNCFS = """
        #!/bin/sh
        for word in "$@"; do
            if grep -qs "^recovery_init_sync_method = 'syncfs'" -- "${word#config_file=}" "$word/postgresql.conf"; then
                echo 'LOG:  invalid value for parameter "recovery_init_sync_method": "syncfs"' >&2
                echo 'HINT:  Available values: fsync.' >&2
                echo 'FATAL:  configuration file contains errors' >&2
                exit 1
            fi
        done
        exec REAL "$@"
        """;

    @Test
    void isSyncfsWhereTheBuildHasIt() {
        assertThat(syncMethodWith(LocalServers.PROGRAMS)).isEqualTo("syncfs");
    }

    @Test
    void aBuildWithoutSyncfsStarts(@TempDir Path bin) throws IOException {
        var real = ((Programs.Search.Found) Programs.find(LocalServers.PROGRAMS, Optional.empty())).programs();
        try (var programs = Files.list(real.directory())) {
            for (var program : programs.filter(one -> !one.endsWith("postgres")).toList()) {
                Files.createSymbolicLink(bin.resolve(program.getFileName()), program);
            }
        }
        var postgres = Files.writeString(
                bin.resolve("postgres"),
                WITHOUT_SYNCFS.replace("REAL", real.of("postgres").toString()));
        for (var path : List.of(bin, postgres)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }

        assertThat(syncMethodWith(List.of(bin.toString()))).isEqualTo("fsync");
    }

    private static String syncMethodWith(List<String> programs) {
        try (var servers =
                LocalServers.of(1, "", ClusterSettings.defaults(), new TreeMap<>(), BackupSecrets.NONE, programs)) {
            servers.bootstrap(1);
            return servers.member(1).query("show recovery_init_sync_method");
        }
    }
}
