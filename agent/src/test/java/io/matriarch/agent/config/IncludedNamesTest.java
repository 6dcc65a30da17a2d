package io.matriarch.agent.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IncludedNamesTest {
    @Test
    void writesTheNamesOfOtherFilesIntoTheLines(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("admins"), "ann # the first\n\"b $1\", @more\n");
        Files.writeString(directory.resolve("more"), "+staff\n");

        assertThat(IncludedNames.inlined(
                        "host all x,@admins all reject # @more\nhost \"@more\" @gone all md5\n",
                        directory.resolve("pg_hba.conf")))
                .isEqualTo("host all x,ann,\"b $1\",+staff all reject # @more\nhost \"@more\" @gone all md5\n");
    }
}
