package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwappedFileTest {

    private final Path directory;

    SwappedFileTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void replace(String text) throws IOException {
        new SwappedFile(
                        directory.resolve("state"),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                .replace(text);
    }

    private String text() throws IOException {
        return Files.readString(directory.resolve("state")).strip();
    }

    private Set<Object> files() throws IOException {
        var inodes = new HashSet<>();
        try (var all = Files.list(directory)) {
            for (var file : all.toList()) {
                inodes.add(Files.getAttribute(file, "unix:ino"));
            }
        }
        return inodes;
    }

    private Path hidden(String end) {
        return directory.resolve(".state." + end);
    }

    @Test
    void needsNoRoomThatItDoesNotHave() throws IOException {
        replace("0");
        var size = Files.size(directory.resolve("state"));
        var files = files();
        assertThat(files).hasSize(2);
        for (var text : new String[] {"1", "two ".repeat(1000).strip(), "3", "4"}) {
            replace(text);
            assertThat(text()).isEqualTo(text);
            assertThat(files()).isEqualTo(files);
            assertThat(directory.resolve("state")).hasSize(size);
            assertThat(hidden("spare")).hasSize(size);
        }
    }

    @Test
    void growsWithWhatIsWritten() throws IOException {
        replace("a");
        var much = "much ".repeat(10_000).strip();
        replace(much);
        assertThat(text()).isEqualTo(much);
        replace("b");
        replace("c");
        assertThat(text()).isEqualTo("c");
    }

    @Test
    void nothingIsLostByAnEndBetweenItsSteps() throws IOException {
        replace("a");
        Files.createLink(hidden("former"), directory.resolve("state"));
        replace("b");
        assertThat(text()).isEqualTo("b");

        Files.move(hidden("spare"), hidden("former"));
        replace("c");
        assertThat(text()).isEqualTo("c");

        Files.delete(hidden("spare"));
        Files.createLink(hidden("former"), directory.resolve("state"));
        replace("d");
        assertThat(text()).isEqualTo("d");
        assertThat(files()).hasSize(2);
        assertThat(hidden("former")).doesNotExist();
    }
}
