package io.matriarch.agent.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfiguredProgramsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/nowhere/fetch-wal %f %p | /nowhere/fetch-wal",
                "AWS_PROFILE=x no-such-tool wal-fetch %f %p | no-such-tool",
                "'/nowhere/fetch' %f | /nowhere/fetch",
                "/etc/passwd %f | /etc/passwd",
                "/bin/false |",
                "bin/sh -c x |",
                "test ! -f /archive/%f && cp %p /archive/%f |",
                "cd /archive; exit 1 |",
                "$HOME/fetch %f |",
                "PATH=/opt/tools fetch %f |",
                "(disabled) |",
                "`` |"
            })
    void namesOnlyAProgramThatIsCertainlyMissing(String command, String missing) {
        assertThat(ConfiguredPrograms.missingProgram(command, Path.of("/"), "/usr/bin:/bin")
                        .orElse(null))
                .isEqualTo(missing);
    }

    @Test
    void aDataFileThatMayNotBeOpenedIsAFaultOfTheServerInEveryLanguage() {
        assertThat(new LoginResult.Refused("42501", "konnte Datei »base/5/1259« nicht öffnen: Keine Berechtigung")
                        .isServerFault())
                .isTrue();
        assertThat(new LoginResult.Refused("42501", "could not open file \"global/1262\": Permission denied")
                        .isServerFault())
                .isTrue();
        assertThat(new LoginResult.Refused("42501", "permission denied for database \"app\"").isServerFault())
                .isFalse();
    }

    @Test
    void anErrorWithoutACodeOfItsOwnIsNoFaultOfTheServer() {
        assertThat(new LoginResult.Refused("XX000", "rejecting connection, user 'postgres' has been banned")
                        .isServerFault())
                .isFalse();
        assertThat(new LoginResult.Refused("XX001", "invalid page in block 0").isServerFault())
                .isTrue();
    }
}
