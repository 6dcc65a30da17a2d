package io.matriarch.app.cli.logical;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.MaintenanceOutput;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.request.ImportRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.ImportBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code matriarch import}, and its subcommands that need no source. */
@Command(
        name = "import",
        description = "Move a database in from any PostgreSQL 12 or later.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  PGPASSWORD=... matriarch import start pg-test --from postgresql://app@db.example.com/shop --dry-run",
            "  PGPASSWORD=... matriarch import start pg-test --from postgresql://app@db.example.com/shop",
            "  matriarch import status pg-test",
            "  matriarch import switch pg-test",
            "  matriarch import finish pg-test"
        })
public final class ImportCommand extends CommandGroup {

    private ImportCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new ImportCommand())
                .addSubcommand(new ImportStartCommand(shell))
                .addSubcommand(new Status(shell))
                .addSubcommand(new Verify(shell))
                .addSubcommand(new Switch(shell))
                .addSubcommand(new Finish(shell))
                .addSubcommand(new Abort(shell));
    }

    static String path(ClusterName cluster) {
        return Paths.cluster(cluster) + "/imports";
    }

    /** A command whose time grows with the data. */
    abstract static class Step extends OperationCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        Step(Shell shell) {
            super(shell);
        }

        @Override
        public ClusterName cluster() {
            return cluster;
        }

        @Override
        public boolean showsProgress() {
            return true;
        }

        @Override
        public Duration timeout() {
            return Duration.ofDays(2);
        }
    }

    /** A command for an import that runs. */
    abstract static class Later extends Step {

        @Option(
                names = "--database",
                paramLabel = "NAME",
                description = "Which import; needed if the cluster has several.")
        private @Nullable String database;

        private final String action;

        Later(Shell shell, String action) {
            super(shell);
            this.action = action;
        }

        Optional<String> database() {
            return Optional.ofNullable(database);
        }

        Object body() {
            return new ImportRequests.Which(database());
        }

        @Override
        public AnswerBody begin(ServerClient server) {
            return post(server, path(cluster()) + "/" + action, body(), AnswerBody.class);
        }
    }

    @Command(
            name = "status",
            description = "Show the tables, the bytes and the lag of each import.",
            footer = {
                "",
                "Examples:",
                "  matriarch import status pg-test",
                "  matriarch import status pg-test --output json"
            })
    static final class Status extends ClientCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Mixin
        private final OutputOption format = new OutputOption();

        Status(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var imports = server.get(path(cluster), ImportBody[].class);
            format.show(
                    shell(),
                    imports,
                    () -> lines(List.of(imports)).map(PlainText::line).forEach(shell()::say));
            return ExitCode.DONE;
        }

        private Stream<String> lines(List<ImportBody> imports) {
            if (imports.isEmpty()) {
                return Stream.of(cluster + " imports no database");
            }
            var table = new Table(
                    "DATABASE",
                    "SOURCE",
                    "PHASE",
                    "TABLES",
                    "SIZE HERE",
                    "SIZE THERE",
                    "LAG",
                    "WAL RETAINED",
                    "COMPARED");
            for (var one : imports) {
                table.add(
                        one.database(),
                        one.source(),
                        one.phase(),
                        one.tables()
                                .map(all -> one.tablesDone().orElse(0) + "/" + all)
                                .orElse("-"),
                        one.targetBytes().map(Amounts::bytes).orElse("-"),
                        one.sourceBytes().map(Amounts::bytes).orElse("-"),
                        one.lagBytes().map(Amounts::bytes).orElse("-"),
                        one.retainedBytes().map(Amounts::bytes).orElse("-"),
                        one.compared() ? "yes" : "no");
            }
            var notes = imports.stream()
                    .map(one -> one.database() + ": "
                            + one.broken()
                                    .map(why -> "a switch is blocked: " + why)
                                    .or(one::trouble)
                                    .orElse("waiting for " + one.waitsFor()));
            return Stream.concat(table.lines().stream(), notes);
        }
    }

    @Command(
            name = "verify",
            description =
                    "Compare the rows of every table with the source, while that is in use. Exits with 1 if one differs.",
            footer = {
                "",
                "Examples:",
                "  matriarch import verify pg-test",
                "  matriarch import verify pg-test --database shop",
                "",
                MaintenanceOutput.JSON_HELP
            })
    static final class Verify extends Later {
        Verify(Shell shell) {
            super(shell, "verify");
        }
    }

    @Command(
            name = "switch",
            description =
                    "Close the source, wait for its last write, copy the sequences, and open the database in this cluster.",
            footer = {
                "",
                "It compares first, unless a comparison is valid. If it fails, the source is reopened.",
                "",
                "Examples:",
                "  matriarch import switch pg-test --dry-run",
                "  matriarch import switch pg-test --ignore-role monitoring --max-pause 30s",
                "",
                MaintenanceOutput.JSON_HELP
            })
    static final class Switch extends Later {

        @Option(
                names = "--ignore-role",
                paramLabel = "ROLE",
                description =
                        "A role that does not write: it keeps its sessions and CONNECT at the source. Can be repeated.")
        private List<String> ignored = new ArrayList<>();

        @Option(
                names = "--max-pause",
                paramLabel = "DURATION",
                converter = Durations.class,
                description = "Reopen the source if the switch takes longer; from 1s to 10m (default: 10s).")
        private @Nullable Duration maxPause;

        Switch(Shell shell) {
            super(shell, "switch");
        }

        @Override
        Object body() {
            return new ImportRequests.Switch(
                    database(),
                    Optional.of(ignored),
                    Optional.ofNullable(maxPause).map(pause -> Math.clamp(pause.toSeconds(), 0, Integer.MAX_VALUE)));
        }
    }

    @Command(
            name = "finish",
            description =
                    "After the switch, drop the slot and the publication at the source. Refused if that was written since.",
            footer = {"", "Examples:", "  matriarch import finish pg-test", "", MaintenanceOutput.JSON_HELP})
    static final class Finish extends Later {
        Finish(Shell shell) {
            super(shell, "finish");
        }
    }

    @Command(
            name = "abort",
            description =
                    "End a comparison or a switch that runs. Otherwise end the import: clean up at the source, and empty the target unless it is switched.",
            footer = {
                "",
                "Examples:",
                "  matriarch import abort pg-test --dry-run",
                "  matriarch import abort pg-test --database shop",
                "",
                MaintenanceOutput.JSON_HELP
            })
    static final class Abort extends Later {
        Abort(Shell shell) {
            super(shell, "abort");
        }

        @Override
        public boolean onlyHasToEnd(OperationId followed) {
            return true;
        }
    }
}
