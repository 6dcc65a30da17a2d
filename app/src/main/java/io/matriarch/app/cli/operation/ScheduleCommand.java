package io.matriarch.app.cli.operation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.ScheduleBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schedule",
        description = "List and cancel the operations that were scheduled with --at.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch switchover pg-test --at +90min",
            "  matriarch schedule list",
            "  matriarch schedule cancel pg-test --all"
        })
public final class ScheduleCommand extends CommandGroup {

    private ScheduleCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new ScheduleCommand())
                .addSubcommand(new ListAll(shell))
                .addSubcommand(new Cancel(shell));
    }

    private static String path(ClusterName cluster) {
        return Paths.cluster(cluster) + "/schedules";
    }

    @Command(
            name = "list",
            description = "List scheduled operations, the earliest first.",
            footer = {
                "",
                "Examples:",
                "  matriarch schedule list pg-test",
                "",
                "JSON output is an array of {cluster, id, due, command, description}."
            })
    private static final class ListAll extends ClientCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "CLUSTER",
                description = "Cluster name (default: all clusters).")
        private @Nullable ClusterName cluster;

        @Mixin
        private final OutputOption output = new OutputOption();

        ListAll(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var schedules =
                    List.of(server.get(cluster == null ? "/v1/schedules" : path(cluster), ScheduleBody[].class));
            output.show(shell(), schedules, () -> {
                if (schedules.isEmpty()) {
                    shell().warn("no operations are scheduled");
                    return;
                }
                var table = new Table("CLUSTER", "ID", "DUE", "OPERATION");
                schedules.forEach(
                        one -> table.add(one.cluster(), one.id(), one.due().toString(), one.description()));
                table.lines().forEach(shell()::say);
            });
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "cancel",
            description = "Cancel scheduled operations that have not started yet.",
            footer = {
                "",
                "Examples:",
                "  matriarch schedule cancel pg-test 4f1c",
                "  matriarch schedule cancel pg-test --all",
                "",
                "JSON output is the array of the cancelled operations, as in `schedule list`."
            })
    private static final class Cancel extends PlannedCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ID",
                description = "Id from `schedule list`, or its beginning.")
        private @Nullable String id;

        @Option(names = "--all", description = "Cancel all scheduled operations of the cluster.")
        private boolean all;

        Cancel(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var prefix = id == null ? "" : id;
            if (all != prefix.isEmpty()) {
                throw CliFailure.usage("give either ID or --all");
            }
            var chosen = Stream.of(server.get(path(cluster), ScheduleBody[].class))
                    .filter(one -> one.id().startsWith(prefix))
                    .toList();
            if (!all && chosen.size() != 1) {
                throw CliFailure.failed(
                        "%d scheduled operations have an id that begins with '%s'; see matriarch schedule list %s"
                                .formatted(chosen.size(), prefix, cluster));
            }
            var json = WireJson.lenient().createArrayNode();
            for (var one : chosen) {
                var answer = cancel(server, one);
                forText()
                        .say("%s the %s, due at %s"
                                .formatted(
                                        isDryRun() ? "dry run: would cancel" : "cancelled",
                                        one.description(),
                                        one.due()));
                var entry = WireJson.lenient().<ObjectNode>valueToTree(one);
                json.add(entry);
                if (isDryRun()) {
                    answer.plans()
                            .ifPresent(plans ->
                                    entry.set("plans", WireJson.lenient().valueToTree(plans)));
                    show(answer);
                }
            }
            if (chosen.isEmpty()) {
                forText().say("no operations are scheduled");
            }
            format().show(shell(), json, () -> {});
            return ExitCode.DONE;
        }

        /** A viewer may see what would be cancelled, but gets no plan. */
        private AnswerBody cancel(ServerClient server, ScheduleBody schedule) {
            try {
                return delete(server, path(cluster) + "/" + schedule.id());
            } catch (CliFailure refusal) {
                if (isDryRun() && refusal.is("forbidden")) {
                    return new AnswerBody(Optional.empty(), 0, List.of());
                }
                throw refusal;
            }
        }
    }
}
