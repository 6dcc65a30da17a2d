package io.matriarch.app.cli.shell;

import java.util.function.Supplier;

/** The message on Ctrl-C, which says that the operation continues on the server. */
public final class InterruptMessage {

    private InterruptMessage() {}

    /** Runs the action, and prints {@code sentence} if the process is interrupted meanwhile. */
    public static <T> T during(Shell shell, String sentence, Supplier<T> watching) {
        var words = Thread.ofPlatform().unstarted(() -> shell.warn(sentence));
        var runtime = Runtime.getRuntime();
        runtime.addShutdownHook(words);
        try {
            return watching.get();
        } finally {
            try {
                runtime.removeShutdownHook(words);
            } catch (IllegalStateException ending) {
                // The JVM is shutting down, and the hook prints the message.
            }
        }
    }
}
