package io.matriarch.app.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real shells on a real terminal start a probe in the ways that people and scripts do. */
final class TypedProcessTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit fills it in
    private Path directory;

    @Test
    void onlyTheCommandOfAnInteractiveShellIsTyped() throws Exception {
        assertThat(isTyped("./probe")).isTrue();
        assertThat(isTyped("./script")).isFalse();
        assertThat(isTyped("./probe </dev/null")).isFalse();
        assertThat(isTyped("./probe | cat")).isFalse();
        assertThat(isTyped("./probe & wait")).isFalse();
    }

    @Test
    void underSudoTheSudoProcessIsJudged() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "sudo -n true").start().waitFor() == 0, "sudo needs a password");

        assertThat(isTyped("sudo -n ./probe")).isTrue();
        assertThat(isTyped("./script sudo -n")).isFalse();
        assertThat(isTyped("sudo -n ./script")).isFalse();
    }

    @Test
    void underTimeoutTheTimeoutProcessIsJudged() throws Exception {
        assertThat(isTyped("timeout 60 ./probe")).isTrue();
        assertThat(isTyped("./script timeout 60")).isFalse();
        assertThat(isTyped("./script timeout --foreground 60")).isFalse();
        assertThat(isTyped("timeout 60 ./script")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"su -s /bin/sh nobody", "runuser -s /bin/bash nobody"})
    void underSuTheSuProcessIsJudged(String su) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "su needs a password");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        executable("script-with-su", su + " -c ./probe; :");

        assertThat(isTyped(su + " -c ./probe")).isTrue();
        assertThat(isTyped(su + " -c \"./probe; :\"")).isTrue();
        assertThat(isTyped(su + " -c \"timeout 60 ./probe\"")).isTrue();
        assertThat(isTyped("./script-with-su")).isFalse();
        assertThat(isTyped(su + " -c ./script")).isFalse();
        assertThat(isTyped(su + " -c \"sh script\"")).isFalse();
        // There timeout leaves the foreground group, and a question would stop the command.
        assertThat(isTyped(su + " --session-command \"timeout 60 ./probe; :\"")).isFalse();
    }

    private boolean isTyped(String line) throws Exception {
        var pid = directory.resolve("pid");
        var done = directory.resolve("done");
        Files.deleteIfExists(pid);
        Files.deleteIfExists(done);
        executable(
                "probe", "echo $$ >next; mv next pid; for _ in $(seq 600); do [ -e done ] && break; sleep 0.05; done");
        executable("script", "\"$@\" ./probe; :");
        var terminal = new ProcessBuilder("script", "-qec", "bash --norc -ic '%s; :'".formatted(line), "/dev/null")
                .directory(directory.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            for (var tries = 0; tries < 1500 && !Files.exists(pid); tries++) {
                assertThat(terminal.waitFor(20, TimeUnit.MILLISECONDS))
                        .as("the shell has ended")
                        .isFalse();
            }
            return TypedProcess.isTyped(
                    Path.of("/proc"), Long.parseLong(Files.readString(pid).strip()));
        } finally {
            Files.createFile(done);
            assertThat(terminal.waitFor(40, TimeUnit.SECONDS)).isTrue();
        }
    }

    private void executable(String name, String commands) throws IOException {
        var file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
