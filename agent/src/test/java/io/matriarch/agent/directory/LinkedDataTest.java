package io.matriarch.agent.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkedDataTest {

    private final ServerFiles files = new ServerFiles(OsAccount.ofThisProcess());
    private final Path data;
    private final Path old;

    /** As a replacement leaves it between its two renames. */
    LinkedDataTest(@TempDir Path directory) throws IOException {
        data = directory.resolve("data");
        old = Files.createDirectories(directory.toRealPath().resolve("volume/pg"));
        Files.writeString(old.resolve("PG_VERSION"), "15\n");
        Files.createSymbolicLink(directory.resolve("data.replaced-1"), old);
    }

    @Test
    void theNextAttemptStaysOnTheVolume() throws IOException {
        var fresh = new DataReplacement(data, files).fresh("2");
        new DataLayout(data, files).prepare(fresh);
        assertThat(fresh.toRealPath()).hasParent(old.getParent());
    }

    @Test
    void aReplacedDirectoryStaysWhileItHoldsALiveTablespace() throws IOException {
        var table = Files.createFile(Files.createDirectory(old.resolve("space")).resolve("16385"));
        Files.createSymbolicLink(
                Files.createDirectories(data.resolve("pg_tblspc")).resolve("16384"), table.getParent());
        new DataReplacement(data, files).discardReplaced();
        assertThat(table).exists();
    }
}
