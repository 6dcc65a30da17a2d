package io.matriarch.agent.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerFilesTest {

    @Test
    void anEmptyFileGetsItsNameOnlyAfterItsOwner(@TempDir Path directory) throws IOException {
        var file = directory.resolve("00000002.history");

        assertThatThrownBy(() -> new ServerFiles(OsAccount.switchingTo("no-such-account")).touch(file))
                .isInstanceOf(UserPrincipalNotFoundException.class);
        assertThat(file).doesNotExist();

        new ServerFiles(OsAccount.switchingTo(System.getProperty("user.name"))).touch(file);
        assertThat(file).isEmptyFile();
        assertThat(directory.toFile().list()).containsExactly("00000002.history");
    }
}
