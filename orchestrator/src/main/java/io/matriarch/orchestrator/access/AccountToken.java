package io.matriarch.orchestrator.access;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** The default token file of a server without a configured token. The command line of the same OS user reads it. */
public final class AccountToken {
    private AccountToken() {}

    /** Empty if the environment names no home. */
    public static Optional<Path> directory(Function<String, Optional<String>> environment) {
        return environment
                .apply("XDG_CONFIG_HOME")
                .map(Path::of)
                .or(() -> environment.apply("HOME").map(home -> Path.of(home, ".config")))
                .map(directory -> directory.resolve("matriarch"));
    }

    /** @param port as configured, so 0 for a server that picks a free one */
    public static Optional<Path> file(Function<String, Optional<String>> environment, int port) {
        return directory(environment).map(directory -> directory.resolve("server-%d.token".formatted(port)));
    }
}
