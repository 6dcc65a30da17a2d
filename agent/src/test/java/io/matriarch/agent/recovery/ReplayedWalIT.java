package io.matriarch.agent.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** A recovery through more WAL than it keeps. */
final class ReplayedWalIT {

    @Test
    void onlyTheNewestGibibyteStays() throws IOException {
        try (var herd = LocalServers.of(1)) {
            LocalServers.assertDone(herd.member(1).server().initialize(_ -> {}));
            var data = herd.member(1).home().data();
            var wal = data.resolve("pg_wal");
            for (var segment = 2; segment <= 100; segment++) {
                Files.createFile(wal.resolve("0000000100000000%08X".formatted(segment)));
            }
            var replayed = new ReplayedWal(data, 16 << 20);

            assertThat(replayed.prune()).contains(Lsn.parse("0/64000000"));
            assertThat(wal.resolve("000000010000000000000002"))
                    .as("once recovery has ended")
                    .exists();
            Files.createFile(data.resolve("recovery.signal"));
            replayed.prune();
            assertThat(wal.resolve("000000010000000000000022")).doesNotExist();
            assertThat(wal.resolve("000000010000000000000023")).exists();
        }
    }
}
