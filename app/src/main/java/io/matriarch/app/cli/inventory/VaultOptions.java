package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.protocol.postgres.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The vault passwords of a command that reads an inventory. */
public final class VaultOptions {

    private static final String VARIABLE = "ANSIBLE_VAULT_PASSWORD_FILE";
    private static final int LONGEST_BYTES = 64 << 10;

    @Option(
            names = "--vault-password-file",
            paramLabel = "FILE",
            description =
                    "File with the Ansible Vault password, or a script that prints it; may be repeated (default: ANSIBLE_VAULT_PASSWORD_FILE).")
    private List<Path> files = new ArrayList<>();

    /** Reads the files, and runs those that are scripts. */
    List<Secret> passwords(Map<String, String> environment) {
        var named = files.isEmpty()
                ? Optional.ofNullable(environment.get(VARIABLE)).filter(name -> !name.isBlank()).stream()
                        .map(name -> CallerSecrets.withHome(name, environment))
                        .toList()
                : files;
        return named.stream().map(VaultOptions::password).toList();
    }

    private static Secret password(Path file) {
        if (Files.isDirectory(file) || !Files.isReadable(file)) {
            throw failure(file, "not found, or not a readable file");
        }
        try {
            var text = text(Files.newInputStream(file));
            var password = (Files.isExecutable(file) && text.startsWith("#!") ? outputOf(file) : text).strip();
            if (password.isEmpty()) {
                throw failure(file, "the password is empty");
            }
            return new Secret(password);
        } catch (IOException failed) {
            throw failure(file, String.valueOf(failed.getMessage()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failure(file, "interrupted");
        }
    }

    /** The script may ask on the terminal. */
    private static String outputOf(Path script) throws IOException, InterruptedException {
        var process = new ProcessBuilder(script.toAbsolutePath().toString())
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.PIPE)
                .start();
        var output = text(process.getInputStream());
        if (process.waitFor() != 0) {
            throw failure(script, "the script exited with " + process.exitValue());
        }
        return output;
    }

    private static String text(InputStream in) throws IOException {
        try (in) {
            return new String(in.readNBytes(LONGEST_BYTES), StandardCharsets.UTF_8);
        }
    }

    private static CliFailure failure(Path file, String why) {
        return CliFailure.failed("vault password file %s: %s".formatted(file, why));
    }
}
