package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepositorySpaceTest {

    @ParameterizedTest
    @CsvSource({"1100, 0, true", "900, 64, false", "900, 2000, true", "500, 2000, false"})
    void theArchiveBorrowsOnlyWhatWalCanGiveBack(long freeMib, long walMib, boolean archives, @TempDir Path directory)
            throws IOException {
        var home = PostgresServer.Home.below(directory, InstanceId.parse("pg-test-1"), List.of());
        var wal = Files.createDirectories(home.data().resolve("pg_wal"));
        try (var file = new RandomAccessFile(wal.resolve("segments").toFile(), "rw")) {
            file.setLength(walMib << 20);
        }
        var room = new RepositorySpace(home, _ -> Optional.of(new ResourceHeadroom.Disk(freeMib << 20, 20L << 30)));
        assertThat(room.takesWal(BackupSpec.LOCAL, 1)).isEqualTo(archives);
    }
}
