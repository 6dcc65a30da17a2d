package io.matriarch.app.testing;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.OrchestratorProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** {@code matriarch server} as a process on a host of its own. Nothing restarts it but the test. */
public final class TestOrchestrator {

    public static final String TOKEN = "several-orchestrators";

    private final LabMachine machine;
    private final Path directory;
    private final OrchestratorApi api;
    private @Nullable Process process;

    public TestOrchestrator(LabMachine machine, Path directory, ClusterName cluster) throws IOException {
        this.machine = machine;
        this.directory = Files.createDirectories(directory);
        this.api = new OrchestratorApi(URI.create("http://%s:7400".formatted(machine.address())), cluster, TOKEN);
    }

    /** @param common HOCON for all orchestrators; the addresses and directories of this one are added */
    public void configure(String common) throws IOException {
        Files.writeString(
                directory.resolve("matriarch.conf"),
                common + """

                matriarch {
                  http { listen = "%1$s:7400", token = "%2$s" }
                  cluster.listen = "%3$s"
                  data-directory = "%4$s"
                }
                """.formatted(machine.address(), TOKEN, seed(), directory));
    }

    /** Returns without waiting for it to be ready. */
    public void start() throws IOException {
        process = new ProcessBuilder(machine.command(List.of(
                        OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                        "-XX:-UseBASE64Intrinsics",
                        "-Xmx512m",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-jar",
                        OrchestratorProcess.ownJar().toString(),
                        "server",
                        "--config",
                        directory.resolve("matriarch.conf").toString())))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(logFile().toFile()))
                .start();
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** SIGTERM, as {@code systemctl stop} sends it. */
    public void terminate() {
        Objects.requireNonNull(process).destroy();
    }

    public void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    /** Empty if it is still running after {@code limit}. */
    public OptionalInt awaitExit(Duration limit) throws InterruptedException {
        var running = Objects.requireNonNull(process);
        return running.waitFor(limit) ? OptionalInt.of(running.exitValue()) : OptionalInt.empty();
    }

    public LabMachine machine() {
        return machine;
    }

    public OrchestratorApi api() {
        return api;
    }

    public String seed() {
        return machine.address() + ":25520";
    }

    public Path logFile() {
        return directory.resolve("server.log");
    }

    /** Of all its runs. */
    public List<String> log() {
        try {
            return Files.exists(logFile()) ? Files.readAllLines(logFile()) : List.of();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public String toString() {
        return machine.address();
    }
}
