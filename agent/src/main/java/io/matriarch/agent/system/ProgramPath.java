package io.matriarch.agent.system;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the programs of sidecars. */
public final class ProgramPath {

    /** Where Debian installs daemons, which is not on every user's PATH. */
    private static final List<String> MORE_PLACES = List.of("/usr/sbin", "/sbin", "/usr/local/sbin");

    private ProgramPath() {}

    public static Optional<String> find(String program) {
        if (program.contains("/")) {
            return Files.isExecutable(Path.of(program)) ? Optional.of(program) : Optional.empty();
        }
        var path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
        return Stream.concat(Stream.of(path.split(":", -1)), MORE_PLACES.stream())
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                // Only Debian and Ubuntu rename it.
                .or(() ->
                        program.equals("prometheus-postgres-exporter") ? find("postgres_exporter") : Optional.empty());
    }
}
