package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnarchivedWalTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path data;

    private void marked(String... names) throws IOException {
        var marks = Files.createDirectories(data.resolve("pg_wal/archive_status"));
        for (var name : names) {
            Files.createFile(marks.resolve(name));
        }
    }

    private List<String> marks() throws IOException {
        try (var files = Files.list(data.resolve("pg_wal/archive_status"))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void whatIsNewerThanTheArchiveIsHandedIn() throws IOException {
        marked(
                "000000010000000000000004.done",
                "000000010000000000000005.done",
                "000000010000000000000006.done",
                "000000010000000000000007.partial.ready",
                "00000002.history.done");
        assertThat(UnarchivedWal.handIn(data, "000000010000000000000004"))
                .containsExactly("000000010000000000000005", "000000010000000000000006");
        assertThat(marks())
                .containsExactly(
                        "000000010000000000000004.done",
                        "000000010000000000000005.ready",
                        "000000010000000000000006.ready",
                        "000000010000000000000007.partial.ready",
                        "00000002.history.done");
    }

    @Test
    void theNewLeadersOwnWalHidesNoGap() throws IOException {
        marked("000000010000000000000005.done", "000000020000000000000006.done", "000000020000000000000007.done");
        assertThat(UnarchivedWal.handIn(data, "000000020000000000000006"))
                .containsExactly("000000010000000000000005", "000000020000000000000007");
    }

    @Test
    void findsTheGapBehindWhatWasArchived() throws IOException {
        var wal = Files.createDirectories(data.resolve("pg_wal"));
        for (var name : List.of("000000010000000100000001", "000000020000000100000002", "00000002.history")) {
            Files.write(wal.resolve(name), new byte[16 << 20]);
        }
        assertThat(UnarchivedWal.afterGap(data, "000000010000000100000000")).isEmpty();
        assertThat(UnarchivedWal.afterGap(data, "000000010000000100000007")).isEmpty();
        assertThat(UnarchivedWal.afterGap(data, "0000000100000000000000FF")).contains("000000010000000100000001");
    }
}
