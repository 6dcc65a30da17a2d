package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.server.ProgramRunner;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs programs to their end. Never hand a secret to it: arguments and environment can be read by others. */
public final class Commands {

    private final ProgramRunner runner;

    public Commands(OsAccount account, Path workingDirectory) {
        runner = new ProgramRunner(account, workingDirectory);
    }

    /** How a program ended. */
    public sealed interface Ran {
        /** By itself. */
        record Exited(int code, String output, String errors) implements Ran {
            public boolean succeeded() {
                return code == 0;
            }
        }

        /** It was killed when the patience ran out. */
        record TimedOut(String program) implements Ran {}

        /** It could not be started. */
        record NotStarted(String why) implements Ran {}
    }

    /** Runs it, and kills it when the patience runs out. */
    public Ran run(List<String> words, Duration patience) {
        return runner.run(words, patience);
    }

    /** PostgreSQL's own variables of our environment do not leak into its programs, and messages come in English. */
    public static void sanitize(Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.startsWith("PG") || name.startsWith("LC_"));
        environment.put("LC_ALL", "C");
        environment.put("LANG", "C");
    }
}
