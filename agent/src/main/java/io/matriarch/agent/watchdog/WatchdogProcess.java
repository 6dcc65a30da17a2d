package io.matriarch.agent.watchdog;

import io.matriarch.agent.deadman.DeadmanMain;
import io.matriarch.agent.system.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts and kills the watchdog process of one instance.
 *
 * @param socket where it listens
 * @param data the data directory
 * @param agent the agent's directory
 */
public record WatchdogProcess(Path socket, Path data, Path agent) {

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration BETWEEN_KILLS = Duration.ofMillis(5);

    /**
     * Installs and tries the program, which can wait for the disk. Call it while the old watchdog still runs.
     *
     * @return the argument for {@link #start}
     */
    public List<String> program() {
        return WatchdogProgram.command(agent);
    }

    /**
     * Starts one in a session of its own.
     *
     * @param watchdogDeadline the deadline that it enforces until its first order
     */
    public void start(List<String> program, String watchdogDeadline) throws IOException {
        var command = new ArrayList<>(List.of("setsid"));
        command.addAll(program);
        command.addAll(List.of(socket.toString(), data.toString(), watchdogDeadline));
        var builder = new ProcessBuilder(command)
                // Inside the instance's directory, where a search for the instance's processes finds it.
                .directory(agent().toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        agent().resolve("deadman.log").toFile()));
        builder.environment().keySet().removeIf(name -> name.contains("JAVA") || name.contains("JDK"));
        builder.start();
    }

    /**
     * Kills every watchdog of this instance, also a stopped one, which would enforce an old deadline when it is
     * continued.
     *
     * @return false when one is left
     */
    public boolean killAll(Waiting waiting) {
        return waiting.until(waiting.deadline(KILL_TIMEOUT), BETWEEN_KILLS, () -> {
            var left = all();
            left.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
            return left.isEmpty();
        });
    }

    /** Zombies have no command line, and are left out. */
    private List<Long> all() {
        try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            var found = new ArrayList<Long>();
            for (var process : processes) {
                if (isWatchdog(process)) {
                    found.add(Long.parseLong(process.getFileName().toString()));
                }
            }
            return found;
        } catch (IOException e) {
            throw new IllegalStateException("/proc cannot be read: without it no process can be found", e);
        }
    }

    private boolean isWatchdog(Path process) {
        try {
            var words = List.of(Files.readString(process.resolve("cmdline")).split("\0", -1));
            return words.contains(DeadmanMain.class.getName()) && words.contains(data.toString());
        } catch (IOException gone) {
            return false;
        }
    }
}
