package io.matriarch.agent.postmaster;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.protocol.backup.TestedVersions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** PostgreSQL's binaries of one major version. */
public record Programs(Path directory, int major) {

    /** Where distributions put them: Debian, then Red Hat. */
    private static final List<Path> ROOTS = List.of(Path.of("/usr/lib/postgresql"), Path.of("/usr"));

    private static final Pattern MAJOR = Pattern.compile("(?:pgsql-)?(\\d{2})");

    /** The outcome of a search. */
    public sealed interface Search {
        record Found(Programs programs) implements Search {}

        /** None were found; {@code where} names the directories that were searched. */
        record Missing(String where) implements Search {}
    }

    public Path of(String program) {
        return directory.resolve(program);
    }

    /** The library directory, recognized by plpgsql.so, which every installation has. */
    public Optional<Path> libraries() {
        return Stream.of("../lib", "../lib/postgresql", "../lib64/pgsql")
                .map(place -> directory.resolve(place).normalize())
                .filter(place -> Files.exists(place.resolve("plpgsql.so")))
                .findFirst();
    }

    /** Whether an extension's control file is installed, or its library if it has no control file. */
    public boolean hasExtension(String name) {
        return Stream.of("/usr/share/postgresql/%d".formatted(major), "../share", "../share/postgresql")
                        .map(place ->
                                directory.resolve(place).resolve("extension").resolve(name + ".control"))
                        .anyMatch(Files::exists)
                || libraries()
                        .filter(place -> Files.exists(place.resolve(name + ".so")))
                        .isPresent();
    }

    /**
     * Looks in {@code declared} first, then in the usual places, for {@code major} or the newest tested version.
     */
    public static Search find(List<String> declared, Optional<Integer> major) {
        var candidates = new ArrayList<Programs>();
        for (var directory : declared) {
            at(Path.of(directory)).ifPresent(candidates::add);
            // After a major upgrade: /usr/lib/postgresql/18/bin beside the declared /usr/lib/postgresql/15/bin.
            major.map(version -> directory.replaceFirst("(?<=/|/pgsql-)\\d{2}(?=/bin/?$)", version.toString()))
                    .filter(other -> !other.equals(directory))
                    .flatMap(other -> at(Path.of(other)))
                    .ifPresent(candidates::add);
        }
        if (declared.isEmpty()) {
            ROOTS.forEach(root -> candidates.addAll(below(root)));
            candidates.sort(Comparator.comparingInt(Programs::major).reversed());
        }
        return candidates.stream()
                .filter(programs -> major.isPresent()
                        ? major.get() == programs.major()
                        : !declared.isEmpty() || TestedVersions.isTested(programs.major()))
                .findFirst()
                .<Search>map(Search.Found::new)
                .orElseGet(() -> new Search.Missing("cannot find the binaries of PostgreSQL"
                        + major.map(version -> " " + version).orElse("") + " in "
                        + (declared.isEmpty()
                                ? "/usr/lib/postgresql/*/bin, /usr/pgsql-*/bin"
                                : String.join(", ", declared))
                        + candidates.stream()
                                .map(other -> "; found version " + other.major()
                                        + (TestedVersions.isTested(other.major())
                                                ? ""
                                                : ", which is untested and needs pg_version"))
                                .reduce("", String::concat)));
    }

    public static Programs require(PostgresServer.Home home, int major) throws IOException {
        return switch (find(home.binDirectories(), Optional.of(major))) {
            case Search.Found(var programs) -> programs;
            case Search.Missing(var where) -> throw new IOException(where);
        };
    }

    private static List<Programs> below(Path root) {
        var found = new ArrayList<Programs>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (var entry : entries) {
                if (MAJOR.matcher(entry.getFileName().toString()).matches()) {
                    at(entry.resolve("bin")).ifPresent(found::add);
                }
            }
        } catch (IOException absent) {
            return List.of();
        }
        return List.copyOf(found);
    }

    /**
     * The binaries in a bin directory. Their version is read from the path, or else from {@code postgres --version}.
     */
    private static Optional<Programs> at(Path bin) {
        if (!Files.isExecutable(bin.resolve("postgres")) || !Files.isExecutable(bin.resolve("initdb"))) {
            return Optional.empty();
        }
        return versionIn(bin).map(major -> new Programs(bin, major));
    }

    private static Optional<Integer> versionIn(Path bin) {
        for (var part = bin.toAbsolutePath().getParent();
                part != null && part.getFileName() != null;
                part = part.getParent()) {
            var match = MAJOR.matcher(part.getFileName().toString());
            if (match.matches()) {
                return Optional.of(Integer.parseInt(match.group(1)));
            }
        }
        return askedVersion(bin);
    }

    /** {@code postgres --version} says "postgres (PostgreSQL) 15.4 (Debian ...)". */
    private static Optional<Integer> askedVersion(Path bin) {
        var commands = new ProgramRunner(OsAccount.ofThisProcess(), Path.of("/"));
        var ran = commands.run(List.of(bin.resolve("postgres").toString(), "--version"), Duration.ofSeconds(10));
        if (ran instanceof ProgramRunner.Result.Exited exited) {
            var match = Pattern.compile("\\(PostgreSQL\\) (\\d+)").matcher(exited.output());
            return match.find() ? Optional.of(Integer.parseInt(match.group(1))) : Optional.empty();
        }
        return Optional.empty();
    }
}
