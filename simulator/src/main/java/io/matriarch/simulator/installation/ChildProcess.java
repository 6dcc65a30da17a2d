package io.matriarch.simulator.installation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A background process that this process has started. */
public final class ChildProcess {

    private static final int LAST_LINES = 5;

    private final String name;
    private final Path log;
    private final Process process;

    public ChildProcess(String name, Path log, Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** The process and its descendants. */
    public List<ProcessHandle> processTree() {
        return java.util.stream.Stream.concat(process.descendants(), java.util.stream.Stream.of(process.toHandle()))
                .toList();
    }

    /** Sends SIGTERM, and SIGKILL after the timeout. */
    public void end(Duration timeout) {
        var processTree = processTree();
        process.destroy();
        if (!ended(timeout)) {
            process.destroyForcibly();
            ended(timeout);
        }
        processTree.forEach(ProcessHandle::destroyForcibly);
    }

    /** An exception that reports its exit, with the end of its log. */
    public InstallationFailure exitFailure() {
        return new InstallationFailure("%s exited; last lines of %s:\n%s".formatted(name, log, tail()));
    }

    private String tail() {
        try {
            var lines = Files.readAllLines(log);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "(cannot be read: %s)".formatted(unreadable.getMessage());
        }
    }

    private boolean ended(Duration timeout) {
        try {
            return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }
}
