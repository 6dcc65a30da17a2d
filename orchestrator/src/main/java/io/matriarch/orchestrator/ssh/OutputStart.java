package io.matriarch.orchestrator.ssh;

import java.io.IOException;
import java.io.InputStream;

/** Separates a command's output from what the login shell has printed before it, for example from {@code .bashrc}. */
final class OutputStart {
    /** Its first character occurs only once, so a search never has to go back. */
    private static final String MARK = "@matriarch-output:";

    private OutputStart() {}

    /** For any login shell. */
    static String marking(String command) {
        return "printf %%s '%s'; exec %s".formatted(MARK, command);
    }

    /** All of it if the shell has not run the command. */
    static String after(String output) {
        var at = output.indexOf(MARK);
        return at < 0 ? output : output.substring(at + MARK.length());
    }

    /** Reads up to the command's first byte, or to the end. */
    static void skip(InputStream output) throws IOException {
        for (var matched = 0; matched < MARK.length(); ) {
            var next = output.read();
            if (next < 0) {
                return;
            }
            var restart = next == MARK.charAt(0) ? 1 : 0;
            matched = next == MARK.charAt(matched) ? matched + 1 : restart;
        }
    }
}
