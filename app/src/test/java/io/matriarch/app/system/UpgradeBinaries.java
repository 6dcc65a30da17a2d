package io.matriarch.app.system;

import io.matriarch.simulator.installation.WorkDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * PostgreSQL 15, 18 and others side by side, as a distribution has them. Four programs of 18 are scripts that run the real one, and can be made to fail
 * or to wait.
 */
public final class UpgradeBinaries implements AutoCloseable {

    @SuppressWarnings("InlineFormatString") // a script of its own
    private static final String WRAPPER = """
            #!/bin/sh
            flags='%1$s'
            case "%2$s $*" in
            *--check* | *--version* | *" -V") ;;
            pg_upgrade*)
                '%3$s' "$@" || exit
                touch "$flags/upgraded"
                while [ -e "$flags/wait" ]; do sleep 0.1; done
                if [ -e "$flags/fail-pg_upgrade" ]; then echo 'injected failure' >&2; exit 1; fi
                exit 0 ;;
            pg_ctl*upgrade-private\\ start*)
                touch "$flags/serving"
                while [ -e "$flags/wait" ]; do sleep 0.1; done ;;
            vacuumdb*--analyze-in-stages* | "postgres -D "*/data)
                if [ -e "$flags/fail-%2$s" ]; then echo 'injected failure' >&2; exit 1; fi ;;
            esac
            exec '%3$s' "$@"
            """;

    private final Path root;

    public UpgradeBinaries(List<Integer> others) throws IOException {
        root = Files.createTempDirectory(Path.of("/tmp"), "matriarch-versions-");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(Files.createDirectory(flags()), PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.createSymbolicLink(root.resolve("15"), installed(15));
        for (var major : others) {
            Files.createSymbolicLink(root.resolve(major.toString()), installed(major));
        }
        var real = installed(18);
        Files.createDirectories(bin(18));
        for (var directory : List.of("lib", "share")) {
            Files.createSymbolicLink(root.resolve("18").resolve(directory), real.resolve(directory));
        }
        try (var programs = Files.list(real.resolve("bin"))) {
            for (var program : programs.toList()) {
                var name = program.getFileName().toString();
                var own = bin(18).resolve(name);
                if (Set.of("pg_upgrade", "pg_ctl", "vacuumdb", "postgres").contains(name)) {
                    Files.writeString(own, WRAPPER.formatted(flags(), name, program));
                    Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxr-xr-x"));
                } else {
                    Files.createSymbolicLink(own, program);
                }
            }
        }
    }

    /** See upgrade_programs in scripts/postgresql-versions.sh. */
    static Path installed(int major) {
        var cache = System.getenv().getOrDefault("MATRIARCH_POSTGRESQL_CACHE", "/var/tmp/matriarch-postgresql-0");
        return Stream.of(cache + "/", "/usr/lib/postgresql/", "/usr/pgsql-")
                .map(prefix -> Path.of(prefix + major))
                .filter(home -> Files.isExecutable(home.resolve("bin/pg_upgrade")))
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "PostgreSQL %s is not installed; ./dev system installs it".formatted(major)));
    }

    public Path bin(int major) {
        return root.resolve(major + "/bin");
    }

    private Path flags() {
        return root.resolve("flags");
    }

    void fail(String program) throws IOException {
        Files.createFile(flags().resolve("fail-" + program));
    }

    /** pg_upgrade does all its work, and does not exit before {@link #resume}. */
    void holdPgUpgrade() throws IOException {
        Files.createFile(flags().resolve("wait"));
    }

    boolean hasUpgraded() {
        return Files.exists(flags().resolve("upgraded"));
    }

    /** In a rollback the primary shuts down, and does not start for the fallback before {@link #resume}. */
    void holdPrivateStart() throws IOException {
        Files.createFile(flags().resolve("wait"));
    }

    boolean isAtPrivateStart() {
        return Files.exists(flags().resolve("serving"));
    }

    void resume() throws IOException {
        Files.delete(flags().resolve("wait"));
    }

    void reset() throws IOException {
        try (var all = Files.list(flags())) {
            for (var flag : all.toList()) {
                Files.delete(flag);
            }
        }
    }

    @Override
    public void close() {
        new WorkDirectory(root).delete();
    }
}
