package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.core.testing.Eventually;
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

class FailedRewindIT {
    @Test
    void aStandbyWhoseRewindCannotReachItsSourceStaysAStandby(@TempDir Path bin) throws IOException {
        var real = linkPrograms(bin).resolve("pg_rewind");
        var rewind = bin.resolve("pg_rewind");
        Files.delete(rewind);
        Files.writeString(rewind, "#!/bin/sh\nexec '%s' \"$@\" --source-server=host=%s\n".formatted(real, bin));
        Files.setPosixFilePermissions(rewind, Files.getPosixFilePermissions(bin));
        try (var herd = LocalServers.of(
                3, "", ClusterSettings.defaults(), new TreeMap<>(), BackupSecrets.NONE, List.of(bin.toString()))) {
            herd.bootstrap(1);
            herd.join(2, 1);
            herd.join(3, 1);
            herd.awaitStreaming(2, 1);
            var promoted = herd.member(2);
            var standby = herd.member(3);
            LocalServers.assertDone(promoted.server().promote(LocalServers.LIMIT));
            LocalServers.assertDone(promoted.server().converge());
            LocalServers.assertDone(promoted.server().checkpoint());
            herd.member(1).execute("CREATE TABLE diverged ()");
            Eventually.asserting(
                    LocalServers.LIMIT,
                    () -> assertThat(standby.query("SELECT count(to_regclass('diverged'))"))
                            .isEqualTo("1"));
            LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));

            assertThat(standby.server().rewindTo(promoted.asUpstream()))
                    .isInstanceOf(Outcome.TimedOut.class)
                    .asString()
                    .contains("pg_rewind");

            assertThat(standby.home().data().resolve("standby.signal")).exists();

            Files.writeString(rewind, "#!/bin/sh\nexec '%s' \"$@\" --no-such-option\n".formatted(real));
            assertThat(standby.server().rewindTo(promoted.asUpstream())).isInstanceOf(Outcome.Failed.class);
            assertThat(standby.home().data().resolve("standby.signal")).exists();
            Files.delete(rewind);
            Files.createSymbolicLink(rewind, real);
            LocalServers.assertDone(standby.server().rewindTo(promoted.asUpstream()));
            LocalServers.assertDone(standby.server().startStandby(promoted.asUpstream()));
            herd.awaitStreaming(3, 2);
        }
    }

    /** Returns the directory that the links point into. */
    private static Path linkPrograms(Path bin) throws IOException {
        var installed = ((Programs.Search.Found) Programs.find(LocalServers.PROGRAMS, Optional.empty()))
                .programs()
                .directory();
        Files.setPosixFilePermissions(bin, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (var programs = Files.list(installed)) {
            for (var program : programs.toList()) {
                Files.createSymbolicLink(bin.resolve(installed.relativize(program)), program);
            }
        }
        return installed;
    }
}
