package io.matriarch.orchestrator.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenFileTest {

    @Test
    void isCreatedOnceAndOnlyItsOwnerReadsIt(@TempDir Path directory) throws IOException {
        var file = new TokenFile(directory.resolve("data/admin.token"));

        var token = file.readOrCreate(new Random(1));

        assertThat(TokenText.isWellFormed(token.value())).isTrue();
        assertThat(file.readOrCreate(new Random(2))).isEqualTo(token);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.path())))
                .isEqualTo("rw-------");
        assertThat(directory.resolve("data").toFile().list()).containsExactly("admin.token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "Sesame two", "Sesame\ntwo"})
    void aFileWithoutATokenIsNeitherReplacedNorQuoted(String text, @TempDir Path directory) throws IOException {
        var path = Files.writeString(directory.resolve("token"), text);

        assertThatThrownBy(() -> new TokenFile(path).readOrCreate(new Random(1)))
                .hasMessageStartingWith(path + ": expected one token")
                .hasMessageNotContaining("Sesame");
        assertThat(Files.readString(path)).isEqualTo(text);
    }
}
