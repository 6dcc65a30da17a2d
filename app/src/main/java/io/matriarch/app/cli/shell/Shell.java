package io.matriarch.app.cli.shell;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A command's output streams, environment and clock. */
public record Shell(
        PrintWriter out,
        PrintWriter err,
        Map<String, String> environment,
        Ticker ticker,
        Pause sleeper,
        Terminal terminal) {

    /** Without a terminal. */
    public Shell(PrintWriter out, PrintWriter err, Map<String, String> environment, Ticker ticker, Pause sleeper) {
        this(out, err, environment, ticker, sleeper, Terminal.NONE);
    }

    /** The same with all output on stderr, for progress while stdout is kept for a result. */
    public Shell onStderr() {
        return new Shell(err, err, environment, ticker, sleeper, terminal);
    }

    /** Prints a line to stdout, without control characters. */
    public void say(String line) {
        out.println(printable(line));
        out.flush();
    }

    /** Prints a line to stderr. */
    public void warn(String line) {
        err.println(printable(line));
        err.flush();
    }

    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** The ticker's value after {@code duration}. */
    public long deadline(Duration duration) {
        return ticker.nanos() + duration.toNanos();
    }

    public boolean isPast(long deadline) {
        return ticker.nanos() - deadline >= 0;
    }

    /** Waits; an interruption ends the command. */
    public void rest(Duration duration) {
        try {
            sleeper.pause(duration);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw CliFailure.failed("interrupted");
        }
    }

    private static String printable(String line) {
        if (line.chars().noneMatch(c -> Character.isISOControl(c) && c != '\n')) {
            return line;
        }
        return line.codePoints()
                .map(c -> Character.isISOControl(c) && c != '\n' ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
