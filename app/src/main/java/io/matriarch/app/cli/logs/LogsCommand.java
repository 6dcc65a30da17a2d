package io.matriarch.app.cli.logs;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Times;
import io.matriarch.orchestrator.logs.LogsBody;
import io.matriarch.orchestrator.logs.LogsBody.Note;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.logs.LogQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "logs",
        description = "Show the logs of PostgreSQL, the agents and the sidecars, merged by time.",
        footer = {
            "",
            "Examples:",
            "  matriarch logs pg-test",
            "  matriarch logs pg-test pg-test-2 --follow",
            "  matriarch logs pg-test --since 2h --grep 'deadlock|still waiting'",
            "  matriarch logs pg-test --source agent,haproxy --until 2026-01-31T03:05:00Z",
            "",
            "It needs an admin's token. Times are UTC. An entry marked with ~ has no timestamp, and was written at or before that time.",
            "JSON output has one object per line: {\"time\", \"instance\", \"source\", \"text\", ...}.",
            "What is left out is said on stderr. The exit code is 1 if a member is unreachable."
        })
public final class LogsCommand extends ClientCommand {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WHILE_BEHIND = Duration.ofMillis(100);

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(index = "1", arity = "0..1", paramLabel = "INSTANCE", description = "Only this member (default: all).")
    private @Nullable InstanceId instance;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep running and print new entries as they are written.")
    private boolean follow;

    @Option(
            names = {"-n", "--lines"},
            paramLabel = "N",
            description = "Show the newest N entries, at most " + LogQuery.MOST_LINES + " (default: "
                    + LogQuery.USUAL_LINES + ", or with --since " + LogQuery.MOST_LINES + ").")
    private @Nullable Integer lines;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Only entries from this ISO 8601 time, date or age on, e.g. 2h.")
    private @Nullable String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Only entries up to this time.")
    private @Nullable String until;

    @Option(
            names = "--grep",
            paramLabel = "REGEX",
            description =
                    "Only entries with a match in any of their lines. An expression without a capital letter ignores case.")
    private @Nullable String grep;

    @Option(
            names = "--source",
            paramLabel = "SOURCE",
            split = ",",
            description =
                    "Only these comma-separated sources: postgres, agent, watchdog, haproxy, pgbouncer, pgbackrest, exporter, other.")
    private List<String> sources = new ArrayList<>();

    @Mixin
    private final OutputOption output = new OutputOption();

    public LogsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var limit = lines != null ? lines : since == null ? LogQuery.USUAL_LINES : LogQuery.MOST_LINES;
        checkOptions(limit);
        var first = server.get(
                query(limit).with("since", since).with("until", until).toString(), LogsBody.class);
        show(first, List.of());
        if (follow) {
            return follow(server, first);
        }
        if (first.more() && !first.entries().isEmpty()) {
            shell().warn("older entries are not shown; raise --lines, or continue with --until "
                    + first.entries().getFirst().time());
        } else if (first.entries().isEmpty() && first.notes().isEmpty() && limit > 0) {
            shell().warn("no log entries match");
        }
        return unreachable(first.notes()).isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private void checkOptions(int limit) {
        if (limit < 0 || limit > LogQuery.MOST_LINES) {
            throw CliFailure.usage("--lines must be from 0 to " + LogQuery.MOST_LINES);
        }
        if (follow && until != null) {
            throw CliFailure.usage("--follow and --until cannot be used together");
        }
        if (!LogQuery.SOURCES.containsAll(sources)) {
            throw CliFailure.usage("--source '%s': the sources are %s"
                    .formatted(String.join(",", sources), String.join(", ", LogQuery.SOURCES)));
        }
        try {
            var _ = LogQuery.pattern(grep == null ? "" : grep);
        } catch (PatternSyntaxException invalid) {
            throw CliFailure.usage(
                    "--grep '%s': invalid regular expression: %s".formatted(grep, invalid.getDescription()));
        }
    }

    private Query query(int limit) {
        return new Query(Paths.cluster(cluster) + "/logs")
                .with("instance", instance)
                .with("source", sources.isEmpty() ? null : String.join(",", sources))
                .with("grep", grep)
                .with("lines", limit);
    }

    /** Runs until the process ends, its output is closed, or the server stays unreachable. */
    private int follow(ServerClient server, LogsBody first) {
        if (first.more() && since != null && !first.entries().isEmpty()) {
            shell().warn("entries before %s are not shown"
                    .formatted(first.entries().getFirst().time()));
        }
        var retry = new ServerRetry(shell());
        var last = first;
        var isBehind = false;
        while (!shell().out().checkError()) {
            var cursor = last.cursor()
                    .orElseThrow(
                            () -> CliFailure.failed("cannot follow so many logs; name an instance, or use --source"));
            shell().rest(isBehind ? WHILE_BEHIND : POLL_INTERVAL);
            var path = query(LogQuery.MOST_LINES).with("cursor", cursor).toString();
            var next = retry.ask(() -> server.get(path, LogsBody.class));
            show(next, last.notes());
            isBehind = next.more();
            last = next;
        }
        return ExitCode.DONE;
    }

    /** @param said the notes of the answer before, which are not repeated */
    private void show(LogsBody body, List<Note> said) {
        body.entries()
                .forEach(entry -> shell().say(output.isJson() ? PlainText.json(entry, true) : LogLines.of(entry)));
        body.notes().stream()
                .filter(note -> !said.contains(note))
                .forEach(note -> shell().warn(PlainText.line(note.instance() + ": " + note.message())));
        unreachable(said).stream()
                .filter(member -> !unreachable(body.notes()).contains(member))
                .forEach(member -> shell().warn(PlainText.line(member + " is no longer unreachable")));
    }

    private static List<String> unreachable(List<Note> notes) {
        return notes.stream()
                .filter(note -> note.kind().equals(Note.UNREACHABLE))
                .map(Note::instance)
                .toList();
    }
}
