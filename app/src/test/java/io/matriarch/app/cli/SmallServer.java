package io.matriarch.app.cli;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * {@code matriarch server} from the product's jar, with a token file and a heap of 128 MiB, which ends the process when it is used up.
 * SSH, etcd and PostgreSQL are one port of the test that never responds, so a cluster is registered and never built.
 */
final class SmallServer implements AutoCloseable {

    private static final Pattern LISTENS = Pattern.compile("listens on http://127.0.0.1:(\\d+)");

    record Result(int exitCode, String out, String err) {}

    final Path config;
    final int port;
    final String adminToken;

    private final Path directory;
    private final ServerSocket silent = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final Process process;

    SmallServer(Path directory) throws IOException {
        this.directory = directory;
        Files.createFile(directory.resolve("empty"));
        config =
                Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  data-directory = "%1$s/data"
                  http { listen = "127.0.0.1:0", token-file = "%1$s/data/admin.token" }
                  cluster.listen = "127.0.0.1:0"
                  journal.url = "jdbc:h2:file:%1$s/data/journal"
                  etcd.endpoints = ["http://127.0.0.1:%2$d"]
                  ssh { port = %2$d, identity-file = "%1$s/empty", known-hosts = "%1$s/empty" }
                }
                """.formatted(directory, silent.getLocalPort()));
        var builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-UseBASE64Intrinsics",
                        "-Xmx128m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        Path.of("target/matriarch.jar").toAbsolutePath().toString(),
                        "server",
                        "--config",
                        config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile());
        builder.environment().keySet().removeIf(name -> name.equals("MATRIARCH_TOKEN") || name.equals("SSH_AUTH_SOCK"));
        process = builder.start();
        try {
            Eventually.within(
                    Duration.ofMinutes(2),
                    () -> !process.isAlive()
                            || (log().contains("ready, ")
                                    && LISTENS.matcher(log()).find()));
            port = Integer.parseInt(LISTENS.matcher(log())
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(log()))
                    .group(1));
            adminToken = Files.readString(directory.resolve("data/admin.token")).strip();
        } catch (IOException | AssertionError failed) {
            process.destroyForcibly();
            throw failed;
        }
    }

    /** Registers pg-test with the configured token. */
    Result apply(String reason) throws IOException {
        var inventory = Files.writeString(directory.resolve("inventory.yml"), """
                all:
                  children:
                    pg-test:
                      hosts: { 127.0.0.1: { pg_seq: 1, pg_role: primary } }
                      vars: { pg_cluster: pg-test, pg_port: %d }
                """.formatted(silent.getLocalPort()));
        return matriarch(adminToken, "apply", inventory.toString(), "--no-wait", "--reason", reason);
    }

    /** The command line, in this process. */
    Result matriarch(String token, String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        var environment = Map.of("MATRIARCH_URL", "http://127.0.0.1:" + port, "MATRIARCH_TOKEN", token);
        var shell = new Shell(new PrintWriter(out), new PrintWriter(err), environment, Ticker.system(), Pause.real());
        return new Result(Main.run(shell, arguments), out.toString(), err.toString());
    }

    String log() {
        try {
            return Files.readString(directory.resolve("server.log"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        silent.close();
    }
}
