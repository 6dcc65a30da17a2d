package io.matriarch.agent.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.matriarch.agent.system.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void readsAConfigurationThatNobodyWrites() throws IOException {
        assertThat(read("port = 5432\n", "port = 5432\n")).isEqualTo("port = 5432\n");
    }

    @Test
    void refusesAConfigurationThatAnEditorIsWriting() {
        assertThatIOException().isThrownBy(() -> read("po", "port = 5432\n")).withMessageContaining("is being written");
        assertThatIOException().isThrownBy(() -> read("", "")).withMessageContaining("is being written");
    }

    private String read(String first, String afterPause) throws IOException {
        var file = Files.writeString(directory.resolve("postgresql.conf"), first);
        var nanos = new AtomicLong();
        return Installation.readSettled(file, new Waiting(nanos::get, time -> {
            nanos.addAndGet(time.toNanos());
            try {
                Files.writeString(file, afterPause);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
    }
}
