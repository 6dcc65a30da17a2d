package io.matriarch.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.logs.LogTail.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {

    private final Path log;
    private final Path aside;
    private Optional<Place> place = Optional.empty();

    LogTailTest(@TempDir Path directory) {
        log = directory.resolve("postgresql.log");
        aside = directory.resolve("postgresql.log.1");
    }

    private void write(String text) throws IOException {
        Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void putAside() throws IOException {
        Files.move(log, aside, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Everything that is new. */
    private List<String> news() throws IOException {
        var lines = new ArrayList<String>();
        var more = true;
        while (more) {
            var piece = LogTail.read(log, place);
            lines.addAll(piece.lines());
            place = piece.next().or(() -> place);
            more = piece.more();
        }
        return lines;
    }

    @Test
    void readsALineWhenItIsWhole() throws IOException {
        write("one\n\ntw");
        assertThat(news()).containsExactly("one");
        assertThat(news()).isEmpty();
        write("o\n");
        assertThat(news()).containsExactly("two");
    }

    @Test
    void readsToItsEndWhatWasPutAside() throws IOException {
        write("one\n");
        assertThat(news()).containsExactly("one");
        write("two\nhalf");
        putAside();
        write("three\n");
        assertThat(news()).containsExactly("two", "half", "three");
        assertThat(news()).isEmpty();
    }

    @Test
    void readsWhatWasPutAsideBeforeAnybodyLooked() throws IOException {
        write("one\n");
        putAside();
        write("two\n");
        assertThat(news()).containsExactly("one", "two");
    }

    @Test
    void readsAllThatIsLeftAfterTheSecondTimeAside() throws IOException {
        write("one\n");
        assertThat(news()).containsExactly("one");
        putAside();
        write("two\n");
        putAside();
        write("three\n");
        assertThat(news()).containsExactly("two", "three");
    }

    @Test
    void knowsALogThatWasCopiedAndEmptied() throws IOException {
        write("one\n");
        assertThat(news()).containsExactly("one");
        write("two\n");
        Files.copy(log, aside);
        Files.writeString(log, "a longer line than before\n");
        assertThat(news()).containsExactly("two", "a longer line than before");
    }

    @Test
    void readsInPiecesAndCutsOnlyWhatIsLongerThanOne() throws IOException {
        var many = "0123456789abcde\n".repeat(3 * LogTail.MOST_BYTES / 16);
        write("short\n" + many);
        assertThat(news()).hasSize(1 + 3 * LogTail.MOST_BYTES / 16).endsWith("0123456789abcde");
        write("x".repeat(LogTail.MOST_BYTES + 1) + "\n");
        assertThat(news()).containsExactly("x".repeat(LogTail.MOST_BYTES), "x");
    }
}
