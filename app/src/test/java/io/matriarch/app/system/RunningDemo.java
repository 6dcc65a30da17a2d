package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A whole installation with a cluster of three, run from the product's one jar as a user runs it, until it is closed. */
final class RunningDemo implements AutoCloseable {

    private static final Path JAR = Path.of("target/matriarch.jar").toAbsolutePath();
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin/java");
    private static final Pattern URL = Pattern.compile("MATRIARCH_URL=(http://\\S+)");

    private final Process process;
    private final BufferedReader lines;
    private final String url;

    private RunningDemo(Process process) throws IOException {
        this.process = process;
        this.lines = process.inputReader(StandardCharsets.UTF_8);
        this.url = urlOf(lines);
    }

    /** Returns when the cluster is whole. */
    static RunningDemo start() throws IOException {
        return new RunningDemo(matriarch(List.of("demo", "--fault", "none"), "").start());
    }

    /** The demo invites to "matriarch list", with the address before it when that is not the usual one. */
    private static String urlOf(BufferedReader lines) throws IOException {
        var said = new StringBuilder();
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            said.append(line).append('\n');
            if (line.contains("matriarch list")) {
                var url = URL.matcher(line);
                return url.find() ? url.group(1) : "http://127.0.0.1:7400";
            }
        }
        throw new AssertionError("the demo never came up:\n" + said);
    }

    Process process() {
        return process;
    }

    /** Everything that belongs to it. */
    Path directory() {
        return Path.of("/tmp/matriarch-demo-" + process.pid());
    }

    /** Where its orchestrator tells Prometheus whom to ask. */
    Path targets() {
        return directory().resolve("orchestrator/targets");
    }

    /** Where its orchestrator tells dnsmasq who is where. */
    Path hosts() {
        return directory().resolve("hosts");
    }

    /** What a command of the product has said, and its exit code. */
    record Answer(int exit, String out) {}

    /** Runs a command of the product. */
    Answer run(String... arguments) throws IOException, InterruptedException {
        var command = matriarch(List.of(arguments), url)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        var out = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Answer(command.waitFor(), out);
    }

    /** The instances as {@code list} shows them; none when nobody answers. */
    JsonNode instances() throws IOException, InterruptedException {
        var answer = run("list", "pg-demo", "--output", "json");
        var json = JsonMapper.builder().build();
        return answer.exit() == 0 ? json.readTree(answer.out()) : json.createArrayNode();
    }

    private static ProcessBuilder matriarch(List<String> arguments, String url) {
        var command = new ArrayList<>(List.of(
                JAVA.toString(),
                "-XX:-UseBASE64Intrinsics",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-jar",
                JAR.toString()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        builder.environment().put("MATRIARCH_URL", url);
        return builder;
    }

    @Override
    public void close() throws IOException {
        var kill = new ProcessBuilder("kill", "-TERM", Long.toString(process.pid())).start();
        assertThat(kill.onExit().join().exitValue()).isZero();
        lines.close();
        process.onExit().join();
    }
}
