package io.matriarch.app.cli.activity;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationFollower;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.activity.ActivityBody;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.io.Console;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "activity",
        description = "Show what runs and waits on all members, with each session's real client; or end one session.",
        footer = {
            "",
            "Examples:",
            "  matriarch activity pg-test                    # who blocks whom, the pools' queues, what holds VACUUM back",
            "  matriarch activity pg-test --watch",
            "  matriarch activity pg-test --statements",
            "  matriarch activity pg-test --tables --output json",
            "  matriarch activity pg-test --terminate 4711 --reason 'blocks the migration'",
            "",
            "Statements are shown only to an admin's token. A member that cannot be read is named on stderr.",
            "It exits with 1 if no member shows what was asked for."
        })
public final class ActivityCommand extends PlannedCommand {

    private static final Duration REFRESH = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(names = "--instance", paramLabel = "INSTANCE", description = "Only this member.")
    private @Nullable InstanceId instance;

    @Option(
            names = "--statements",
            description = "Show the statements that have taken the most time, from pg_stat_statements.")
    private boolean statements;

    @Option(
            names = "--tables",
            description = "Show the tables with the most dead rows, and those nearest to wraparound.")
    private boolean tables;

    @Option(
            names = "--all",
            description = "Also show idle and internal sessions and pools without a queue, and shorten nothing.")
    private boolean all;

    @Option(names = "--watch", description = "Refresh every 2 s. JSON output then has one object on each line.")
    private boolean watch;

    @Option(names = "--cancel", paramLabel = "PID", description = "Cancel the statement that this session is running.")
    private @Nullable Integer cancel;

    @Option(
            names = "--terminate",
            paramLabel = "PID",
            description = "Terminate this session, and roll its transaction back.")
    private @Nullable Integer terminate;

    public ActivityCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var pid = cancel == null ? terminate : cancel;
        if (pid == null) {
            if (isDryRun()) {
                throw CliFailure.usage("--dry-run needs --cancel or --terminate");
            }
            return watch ? watch(server) : show(read(server));
        }
        if ((cancel != null && terminate != null) || statements || tables || watch || all) {
            throw CliFailure.usage(
                    "--cancel and --terminate cannot be used together, or with --statements, --tables, --all or --watch");
        }
        if (pid < 1) {
            throw CliFailure.usage(
                    "%d is no process ID; a prepared transaction is ended with ROLLBACK PREPARED".formatted(pid));
        }
        return end(server, pid, cancel == null ? SessionOrder.Action.TERMINATE : SessionOrder.Action.CANCEL);
    }

    private ActivityBody read(ServerClient server) {
        var path = new Query(Paths.cluster(cluster) + "/activity")
                .with("statements", statements ? "true" : null)
                .with("tables", tables ? "true" : null);
        var whole = server.get(path.toString(), ActivityBody.class);
        var members = whole.members().stream()
                .filter(member -> instance == null || member.instance().equals(instance.value()))
                .toList();
        if (instance != null && members.isEmpty()) {
            throw CliFailure.failed("cluster %s has no instance %s".formatted(cluster, instance));
        }
        return new ActivityBody(whole.cluster(), whole.statementsShown(), members);
    }

    private int show(ActivityBody activity) {
        if (format().isJson()) {
            shell().say(PlainText.json(activity, watch));
        } else {
            text(activity).forEach(shell()::say);
        }
        for (var member : activity.members()) {
            member.problems()
                    .forEach(why -> shell().warn(
                                    "matriarch: warning: %s: %s".formatted(member.instance(), PlainText.line(why))));
        }
        if (tables && activity.members().stream().noneMatch(ActivityBody.Member::primary)) {
            shell().warn("matriarch: only the primary has statistics of tables");
        }
        var isShown = activity.members().stream()
                .anyMatch(member -> member.server().isPresent()
                        && (!statements || member.statements().isPresent())
                        && (!tables || member.tables().isPresent()));
        return isShown ? ExitCode.DONE : ExitCode.FAILED;
    }

    private List<String> text(ActivityBody activity) {
        var lines = new ArrayList<String>();
        for (var member : activity.members()) {
            var section =
                    statements || tables ? new CostText(member, all).lines() : new SessionText(member, all).lines();
            if (!lines.isEmpty() && !section.isEmpty()) {
                lines.add("");
            }
            lines.addAll(section);
        }
        if (!activity.statementsShown() && !tables) {
            lines.addAll(List.of("", "Statements are shown only to an admin's token."));
        }
        return lines;
    }

    /** Runs until it is interrupted, or the server refuses. It goes on while the server is away, as in a failover of orchestrators. */
    private int watch(ServerClient server) {
        var isScreen = !format().isJson() && shell().terminal().keyboard().isPresent() && isTerminal();
        var activity = Optional.of(read(server));
        while (!shell().out().checkError()) {
            activity.ifPresent(fresh -> {
                shell().out().print(isScreen ? CLEAR_SCREEN : "");
                show(fresh);
                shell().out().print(isScreen || format().isJson() ? "" : "\n");
            });
            shell().rest(REFRESH);
            try {
                activity = Optional.of(read(server));
            } catch (CliFailure failure) {
                if (failure.exitCode() != ExitCode.UNREACHABLE) {
                    throw failure;
                }
                shell().warn("matriarch: warning: " + failure.sentence());
                activity = Optional.empty();
            }
        }
        return ExitCode.DONE;
    }

    private static boolean isTerminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }

    private int end(ServerClient server, int pid, SessionOrder.Action action) {
        var member = instance == null ? memberWith(pid, server) : instance;
        var answer = post(
                server,
                "%s/sessions/%d/%s".formatted(Paths.instance(cluster, member), pid, action.word()),
                new NoBody(),
                AnswerBody.class);
        OperationFollower.tellAtOnce(this, server, cluster, answer);
        if (!isDryRun()) {
            forText()
                    .say((action == SessionOrder.Action.CANCEL
                                    ? "the statement of session %d is canceled"
                                    : "session %d has ended")
                            .formatted(pid));
        }
        return ExitCode.DONE;
    }

    /** Each host has process IDs of its own, so a member that cannot be read may have the one that is meant. */
    private InstanceId memberWith(int pid, ServerClient server) {
        var members = read(server).members();
        var having = members.stream()
                .filter(member -> member.server()
                        .flatMap(activity -> activity.session(pid))
                        .isPresent())
                .map(ActivityBody.Member::instance)
                .toList();
        var unread = members.stream()
                .filter(member -> member.server().isEmpty())
                .map(ActivityBody.Member::instance)
                .toList();
        if (having.isEmpty() && unread.isEmpty()) {
            throw CliFailure.failed("no member of %s shows a session with the process ID %d".formatted(cluster, pid));
        }
        if (having.size() != 1 || !unread.isEmpty()) {
            throw CliFailure.failed("name the member of session %d with --instance: %s%s"
                    .formatted(
                            pid,
                            having.isEmpty()
                                    ? ""
                                    : String.join(" and ", having) + (having.size() == 1 ? " has one" : " have one"),
                            unread.isEmpty()
                                    ? ""
                                    : (having.isEmpty() ? "" : ", and ") + String.join(", ", unread)
                                            + " cannot be read"));
        }
        return InstanceId.parse(having.getFirst());
    }
}
