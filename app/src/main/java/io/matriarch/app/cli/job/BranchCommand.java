package io.matriarch.app.cli.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationFollower;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.orchestrator.request.JobRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.BranchBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "branch",
        description = "Run a restored copy of a cluster beside it.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch branch create pg-test --time '2026-01-02 03:04:05+00'",
            "  matriarch branch list",
            "  matriarch branch drop pg-test"
        })
public final class BranchCommand extends CommandGroup {

    private BranchCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new BranchCommand())
                .addSubcommand(new Create(shell))
                .addSubcommand(new ListAll(shell))
                .addSubcommand(new Drop(shell));
    }

    private static String path(ClusterName cluster) {
        return Paths.cluster(cluster) + "/branches";
    }

    @Command(
            name = "create",
            description =
                    "Restore a copy from the backups, start it on a port of its own and print its connection string.",
            footer = {
                "",
                "The branch is writable, takes the cluster's logins, and is in no service. It is deleted when its TTL expires.",
                "",
                "Examples:",
                "  matriarch branch create pg-test --time '2026-01-02 03:04:05+00'",
                "  matriarch branch create pg-test --time 10m --ttl 1h",
                "",
                JobCommand.JSON_HELP + " A completed one has `branch` too."
            })
    static final class Create extends JobCommand {

        @Option(
                names = {"--time", "--at"},
                paramLabel = "TIME",
                description = "Timestamp with time zone, or an age such as 10m (default: the present).")
        private @Nullable String at;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                converter = Durations.class,
                description = "How long it runs, at most 30d (default: 4h).")
        private @Nullable Duration ttl;

        @Option(
                names = "--port",
                paramLabel = "PORT",
                description = "Port to listen on (default: the first free one from 15432).")
        private @Nullable Integer port;

        @Option(
                names = "--instance",
                paramLabel = "INSTANCE",
                description =
                        "Instance on whose host the copy is made (default: a standby that can read the repository, else the primary).")
        private @Nullable InstanceId instance;

        @Option(
                names = "--accept-invalid-databases",
                description = "Go on although a DROP DATABASE has left a database invalid at the target.")
        private boolean acceptsInvalid;

        Create(Shell shell) {
            super(shell);
        }

        @Override
        AnswerBody begin(ServerClient server, ClusterName cluster) {
            return post(
                    server,
                    path(cluster),
                    new JobRequests.Branch(
                            Optional.ofNullable(instance).map(InstanceId::value),
                            Optional.ofNullable(at),
                            Optional.ofNullable(ttl).map(Duration::toSeconds),
                            Optional.ofNullable(port),
                            Optional.empty(),
                            Optional.of(true).filter(_ -> acceptsInvalid)),
                    AnswerBody.class);
        }

        @Override
        List<String> completed(ServerClient server, ClusterName cluster, String operation, ObjectNode result) {
            var branch = Stream.of(server.get(path(cluster), BranchBody[].class))
                    .filter(one -> one.id().equals(operation))
                    .findFirst()
                    .orElseThrow(() -> CliFailure.failed(
                            "branch %s has already ended; see matriarch events %s".formatted(operation, cluster)));
            result.set("branch", WireJson.lenient().valueToTree(branch));
            return List.of(branch.connection().orElseThrow());
        }
    }

    @Command(
            name = "list",
            description = "List the branches.",
            footer = {"", "Examples:", "  matriarch branch list", "  matriarch branch list pg-test --output json"})
    static final class ListAll extends ClientCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "CLUSTER",
                description = "Cluster name (default: all clusters).")
        private @Nullable ClusterName cluster;

        @Mixin
        private final OutputOption format = new OutputOption();

        ListAll(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var branches = server.get(cluster == null ? "/v1/branches" : path(cluster), BranchBody[].class);
            var table = new Table("CLUSTER", "BRANCH", "HOST OF", "PHASE", "DATA OF", "EXPIRES", "CONNECTION");
            for (var branch : branches) {
                table.add(
                        branch.cluster(),
                        branch.id(),
                        branch.instance(),
                        branch.phase(),
                        branch.at().toString(),
                        branch.expiresAt()
                                .map(time ->
                                        time.truncatedTo(ChronoUnit.SECONDS).toString())
                                .orElse("-"),
                        branch.connection().orElse("-"));
            }
            format.show(shell(), branches, () -> table.lines().forEach(shell()::say));
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "drop",
            description = "Stop a branch and delete it, with all that was written to it.",
            footer = {"", "Examples:", "  matriarch branch drop pg-test", "  matriarch branch drop pg-test 4f1c"})
    static final class Drop extends PlannedCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "BRANCH",
                description = "The beginning of an id from `branch list`; needed if the cluster has several.")
        private String id = "";

        Drop(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var all = List.of(server.get(path(cluster), BranchBody[].class));
            var meant =
                    all.stream().filter(branch -> branch.id().startsWith(id)).toList();
            if (meant.size() != 1) {
                throw CliFailure.failed(
                        all.isEmpty()
                                ? cluster + " has no branch"
                                : "name exactly one of the branches of %s: %s"
                                        .formatted(
                                                cluster,
                                                all.stream().map(BranchBody::id).collect(Collectors.joining(", "))));
            }
            var branch = meant.getFirst();
            var answer = delete(server, path(cluster) + "/" + branch.id());
            if (isDryRun()) {
                OperationFollower.tellAtOnce(this, server, cluster, answer);
                return ExitCode.DONE;
            }
            format().show(
                            shell(),
                            branch,
                            () -> shell().say("dropped branch %s; the agent of %s deletes its files"
                                    .formatted(branch.id(), branch.instance())));
            return ExitCode.DONE;
        }
    }
}
