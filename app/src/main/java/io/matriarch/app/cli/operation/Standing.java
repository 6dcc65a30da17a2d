package io.matriarch.app.cli.operation;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What is in place and what is left, for a command that stops waiting without a success. */
public record Standing(ServerClient server, ClusterName cluster) {

    /** Empty if it no longer runs. */
    public Optional<OperationsBody.Running> running(String operation) {
        return server.get(Paths.cluster(cluster) + "/operations", OperationsBody.class).operations().stream()
                .filter(running -> running.id().equals(operation))
                .findFirst();
    }

    public static String timedOut(String operation, Duration timeout) {
        return "operation %s did not finish within %s".formatted(operation, Amounts.seconds(timeout));
    }

    /** The failure of a command whose operation goes on. */
    public CliFailure unfinished(String why, String operation) {
        return CliFailure.failed("%s; it continues on the server, see matriarch events %s%s"
                .formatted(why, cluster, members() + left(operation)));
    }

    /** An indented line, with its leading line break, on the role and state of each member. */
    public String members() {
        return ifKnown(() -> line(
                "in place",
                server.get(Paths.cluster(cluster), ClusterBody.class).rows().stream()
                        .map(row -> "%s %s %s".formatted(row.instance(), row.role(), row.state()))
                        .collect(Collectors.joining(", "))));
    }

    /** Such lines on what that operation waits for, and how it ends. */
    public String left(String operation) {
        return ifKnown(() -> running(operation).map(Standing::left).orElse(""));
    }

    private static String left(OperationsBody.Running running) {
        var deadline = running.deadline().truncatedTo(ChronoUnit.SECONDS);
        return line(
                        "left",
                        "%s, in the phase %s, waits for %s"
                                .formatted(running.description(), running.phase(), running.waitsFor()))
                + line("deadline", deadline + (running.overdue() ? ", overdue" : "; then " + running.atDeadline()))
                + running.exits().stream()
                        .map(exit -> line("exit", "%s (loses %s)".formatted(exit.command(), exit.loses())))
                        .collect(Collectors.joining());
    }

    /** Nothing if there is no text. */
    public static String line(String label, String text) {
        return text.isEmpty() ? "" : "\n  %-9s %s".formatted(label + ":", text);
    }

    /** The reason for the end matters more than these lines, and a removed cluster has none. */
    private static String ifKnown(Supplier<String> lines) {
        try {
            return lines.get();
        } catch (CliFailure unknown) {
            return "";
        }
    }
}
