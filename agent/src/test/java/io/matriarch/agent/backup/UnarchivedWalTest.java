package io.matriarch.agent.backup;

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
    void aFileIsOfferedAgainOnlyIfItIsThereAndWasComplete() throws IOException {
        marked("000000010000000000000004.done", "000000010000000000000005.done");
        Files.createFile(data.resolve("pg_wal/000000010000000000000005"));
        Files.createFile(data.resolve("pg_wal/000000010000000000000006"));

        assertThat(UnarchivedWal.archiveAgain(data, "000000010000000000000004")).isFalse();
        assertThat(UnarchivedWal.archiveAgain(data, "000000010000000000000005")).isTrue();
        assertThat(UnarchivedWal.archiveAgain(data, "000000010000000000000006"))
                .as("a recycled file")
                .isFalse();
        assertThat(marks()).containsExactly("000000010000000000000004.done", "000000010000000000000005.ready");
    }
}
