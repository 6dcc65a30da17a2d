package io.matriarch.agent.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.logs.LogTail.Place;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRotatorTest {

    private static final int LARGEST_BYTES = 100;

    private final Path instance;
    private final Path log;
    private Optional<Place> read = Optional.empty();

    LogRotatorTest(@TempDir Path instance) throws IOException {
        this.instance = instance;
        log = Files.createDirectories(instance.resolve("logs")).resolve("postgresql.log");
    }

    private static void write(OutputStream program, int from, int to) throws IOException {
        for (var line = from; line < to; line++) {
            program.write("line %d\n".formatted(line).getBytes(StandardCharsets.UTF_8));
        }
    }

    private List<String> news() throws IOException {
        var lines = new ArrayList<String>();
        for (var more = true; more; ) {
            var piece = LogTail.read(log, read);
            lines.addAll(piece.lines());
            read = piece.next().or(() -> read);
            more = piece.next().isPresent();
        }
        return lines;
    }

    @Test
    void aProgramGoesOnWritingAndNoLineIsReadTwiceOrNever() throws IOException {
        try (var program = new FileOutputStream(log.toFile(), true)) {
            write(program, 0, 5);
            LogRotator.check(instance, LARGEST_BYTES);
            assertThat(log).as("it is short yet").isNotEmptyFile();
            assertThat(news()).hasSize(5);

            write(program, 5, 50);
            LogRotator.check(instance, LARGEST_BYTES);
            assertThat(log).isEmptyFile();
            write(program, 50, 52);
            assertThat(news()).hasSize(47).startsWith("line 5").endsWith("line 50", "line 51");
        }
        assertThat(instance.resolve("logs")).isDirectoryNotContaining("glob:**.new");
        assertThat(log.resolveSibling("postgresql.log.1")).content().startsWith("line 0\n");
    }
}
