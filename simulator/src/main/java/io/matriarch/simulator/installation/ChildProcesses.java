package io.matriarch.simulator.installation;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** All processes that this process has started. After {@link #stopStarting} it starts none. */
public final class ChildProcesses {

    private final WorkDirectory workDirectory;
    private final List<ChildProcess> all = new ArrayList<>();
    private boolean closed;

    public ChildProcesses(WorkDirectory workDirectory) {
        this.workDirectory = workDirectory;
    }

    /**
     * Starts a program in the background, with its output in a log of that name. It gets its own session, so that
     * Ctrl-C reaches only this process, which then stops the others in order.
     */
    public synchronized ChildProcess start(String name, Path directory, List<String> command) {
        if (closed) {
            throw new InstallationFailure("cleanup is in progress");
        }
        var log = workDirectory.log(name);
        var inOwnSession = new ArrayList<>(List.of("setsid"));
        inOwnSession.addAll(command);
        try {
            var process = new ProcessBuilder(inOwnSession)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                    .redirectOutput(Redirect.appendTo(log.toFile()))
                    .start();
            var child = new ChildProcess(name, log, process);
            all.add(child);
            return child;
        } catch (IOException notStarted) {
            throw new InstallationFailure("cannot start %s: %s".formatted(name, notStarted.getMessage()), notStarted);
        }
    }

    /** Refuses further starts, and returns the started processes, the latest first. */
    public synchronized List<ChildProcess> stopStarting() {
        closed = true;
        return List.copyOf(all.reversed());
    }
}
