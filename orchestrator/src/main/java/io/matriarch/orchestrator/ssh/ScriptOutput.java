package io.matriarch.orchestrator.ssh;

import java.util.Optional;

/**
 * The output of a remote script.
 *
 * @param exitStatus empty when the remote side ended without one
 * @param stdout lines {@code key value}
 * @param stderr error messages
 */
record ScriptOutput(Optional<Integer> exitStatus, String stdout, String stderr) {

    /** Whether it exited with status 0. */
    boolean succeeded() {
        return exitStatus.filter(status -> status == 0).isPresent();
    }

    /** The value of the first line with that key; empty text when the line is the key alone. */
    Optional<String> value(String key) {
        return stdout.lines()
                .filter(line -> line.equals(key) || line.startsWith(key + " "))
                .map(line -> line.substring(key.length()).strip())
                .findFirst();
    }

    boolean has(String key) {
        return value(key).isPresent();
    }

    /** What went wrong, in one line. */
    String error() {
        var said = stderr.strip().lines().map(String::strip).filter(line -> !line.isEmpty());
        var text = String.join("; ", said.toList());
        return text.isEmpty() ? "exit status " + exitStatus.map(String::valueOf).orElse("unknown") : text;
    }
}
