package io.matriarch.app.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Bare Debian hosts under systemd, booted by {@code scripts/test-hosts}. Hosts are numbered from 1. Needs root; the first use builds the
 * cached root file system, which takes minutes.
 */
public final class TestHosts implements AutoCloseable {

    /** The login with a key and passwordless sudo. */
    public static final String ADMIN = "admin";

    private static final Path SCRIPT = Path.of("../scripts/test-hosts").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    private final String name;
    private final Map<String, String> environment;

    /** @param output standard output and standard error together */
    public record Result(int exitCode, String output) {

        /** The output of a command that has to succeed. */
        public String orThrow() {
            if (exitCode != 0) {
                throw new AssertionError("exit code %d:%n%s".formatted(exitCode, output));
            }
            return output;
        }
    }

    private TestHosts(String name, Map<String, String> environment) {
        this.environment = environment;
        this.name = name;
    }

    /**
     * Boots hosts at {@code subnet.first} and the following addresses, after removing what an aborted run of that name has left.
     *
     * @param name up to 10 lower-case letters and digits
     * @param subnet the first three numbers of an IPv4 address; this machine gets {@code subnet.1}
     */
    public static TestHosts boot(String name, String subnet, int first, int count) {
        return boot(new TestHosts(name, Map.of()), subnet, first, count);
    }

    /** The same with Debian 13, whatever the environment says. */
    public static TestHosts bootDebian13(String name, String subnet, int first, int count) {
        return boot(new TestHosts(name, Map.of("TEST_HOSTS_DEBIAN", "13")), subnet, first, count);
    }

    /** The same with Debian unstable. */
    public static TestHosts bootUnstable(String name, String subnet, int first, int count) {
        return boot(new TestHosts(name, Map.of("TEST_HOSTS_DEBIAN", "unstable")), subnet, first, count);
    }

    /** The same with Debian unstable, where apt also offers PostgreSQL 19 from experimental. */
    public static TestHosts bootExperimental(String name, String subnet, int first, int count) {
        return boot(new TestHosts(name, Map.of("TEST_HOSTS_DEBIAN", "experimental")), subnet, first, count);
    }

    private static TestHosts boot(TestHosts hosts, String subnet, int first, int count) {
        hosts.close();
        hosts.call("up", String.valueOf(count), "--subnet", subnet, "--first", String.valueOf(first));
        return hosts;
    }

    public String address(int host) {
        return call("address", String.valueOf(host)).strip();
    }

    /** The private key of {@link #ADMIN}. */
    public Path adminKey() {
        return directory().resolve("admin_key");
    }

    /** Holds the key of every host. */
    public Path knownHosts() {
        return directory().resolve("known_hosts");
    }

    /** Runs a Bash script as root; it stops at the first command that fails. */
    public Result run(int host, String script) {
        return execute(Path.of("/dev/null"), "run", String.valueOf(host), "bash", "-e", "-c", script);
    }

    /** Runs a Bash script as {@link #ADMIN} in its home directory; it stops at the first command that fails. */
    public Result runAsAdmin(int host, String script) {
        return execute(
                Path.of("/dev/null"),
                "run",
                String.valueOf(host),
                "runuser",
                "--login",
                ADMIN,
                "--command",
                "set -e\n" + script);
    }

    /** Copies a file of this machine to a host, where root owns it. */
    public void copy(Path file, int host, String target) {
        execute(file, "run", String.valueOf(host), "install", "-D", "-m", "644", "/dev/stdin", target)
                .orThrow();
    }

    /** Shuts a host down and returns when it has booted again. */
    public void reboot(int host) {
        call("reboot", String.valueOf(host));
    }

    /** Shuts a host down and returns when it is off. */
    public void stop(int host) {
        call("stop", String.valueOf(host));
    }

    /** Kills every process of a host at once. */
    public void crash(int host) {
        call("crash", String.valueOf(host));
    }

    /** Boots a host that is down. */
    public void start(int host) {
        call("start", String.valueOf(host));
    }

    @Override
    public void close() {
        call("down");
    }

    private Path directory() {
        return Path.of(call("directory").strip());
    }

    private String call(String... arguments) {
        return execute(Path.of("/dev/null"), arguments).orThrow();
    }

    private Result execute(Path input, String... arguments) {
        var command = Stream.concat(Stream.of(SCRIPT.toString(), "--name", name), Stream.of(arguments))
                .toList();
        try {
            var output = Files.createTempFile("test-hosts-", ".log");
            try {
                return new Result(await(command, input, output), Files.readString(output));
            } finally {
                Files.delete(output);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    private int await(List<String> command, Path input, Path output) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        var process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try (var stdin = process.getOutputStream()) {
            Files.copy(input, stdin);
        }
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("%s did not end in %s:%n%s".formatted(command, TIMEOUT, Files.readString(output)));
        }
        return process.exitValue();
    }
}
