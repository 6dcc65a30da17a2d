package io.matriarch.app.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.BackupBody;
import io.matriarch.orchestrator.wire.RecoveryBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backups",
        description = "List the backups of a cluster, oldest first, and the ranges of time that can be restored.",
        footer = {
            "",
            "The WAL column shows the segments needed to make a backup consistent. JSON output is the list of sound backups; with --ranges it is {ranges, backups, problems}.",
            "",
            "Examples:",
            "  matriarch backups pg-test",
            "  matriarch backups pg-test --output json",
            "  matriarch backups pg-test --ranges --output json"
        })
public final class BackupsCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    private @Nullable ClusterName cluster;

    @Mixin
    private final OutputOption output = new OutputOption();

    @Option(
            names = "--ranges",
            description =
                    "Show only the ranges. With JSON output: the ranges, and every backup with why it is unusable.")
    private boolean ranges;

    public BackupsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var name = Objects.requireNonNull(cluster);
        var path = Paths.cluster(name) + "/recovery";
        if (output.isJson()) {
            shell().say(server.get(ranges ? path : Paths.backups(name), JsonNode.class)
                    .toPrettyString());
            return ExitCode.DONE;
        }
        var recovery = server.get(path, RecoveryBody.class);
        recovery.problems().forEach(problem -> shell().warn("matriarch: warning: cannot read " + problem));
        if (!ranges) {
            recovery.omitted()
                    .ifPresent(count -> shell().warn(
                                    "matriarch: %d older backups are not listed; a restore finds them by time or label"
                                            .formatted(count)));
            backups(
                            recovery,
                            recovery.problems().isEmpty()
                                    ? List.of()
                                    : List.of(server.get(Paths.backups(name), BackupBody[].class)))
                    .lines()
                    .forEach(shell()::say);
        }
        if (!ranges && !recovery.ranges().isEmpty()) {
            shell().say("");
        }
        if (ranges || !recovery.ranges().isEmpty()) {
            ranges(recovery).lines().forEach(shell()::say);
        }
        recovery.copies()
                .filter(_ -> !ranges && !recovery.backups().isEmpty())
                .ifPresent(copies -> shell().say("\n" + copies.sentence()));
        return ExitCode.DONE;
    }

    /** @param reported what the agents saw last, for repositories that cannot be read now */
    private static Table backups(RecoveryBody recovery, List<BackupBody> reported) {
        var table =
                new Table("BACKUP", "TYPE", "ENDED", "TOOK", "SIZE", "STORED", "WAL", "FOUND ON", "REPOSITORY", "NOTE");
        var labels = recovery.backups().stream()
                .map(stored -> stored.backup().label())
                .toList();
        reported.stream()
                .filter(backup -> !labels.contains(backup.label()))
                .forEach(backup -> add(table, backup, "-", "cannot be read now"));
        recovery.backups()
                .forEach(stored -> add(
                        table,
                        stored.backup(),
                        stored.repository(),
                        stored.problem()
                                .map("unusable: %s"::formatted)
                                .or(() -> stored.gapFrom().map("its WAL has a gap from %s"::formatted))
                                .or(() -> stored.whyNoStandby().map("not from a standby: %s"::formatted))
                                .or(() -> stored.copiedFrom()
                                        .filter(source ->
                                                !source.equals(stored.backup().instance()))
                                        .map("copied from %s"::formatted))
                                .orElse("")));
        return table;
    }

    private static void add(Table table, BackupBody backup, String repository, String note) {
        table.add(
                backup.label(),
                backup.type(),
                backup.endedAt().toString(),
                Amounts.seconds(Duration.between(backup.startedAt(), backup.endedAt())),
                Amounts.bytes(backup.bytes()),
                Amounts.bytes(backup.storedBytes()),
                backup.walStart() + " to " + backup.walStop(),
                backup.instance(),
                repository,
                note);
    }

    private static Table ranges(RecoveryBody recovery) {
        var table = new Table("RESTORABLE FROM", "UNTIL", "TIMELINE", "VERSION", "FOUND ON", "REPOSITORY");
        recovery.ranges()
                .forEach(range -> table.add(
                        range.from().truncatedTo(ChronoUnit.SECONDS).toString(),
                        range.until().truncatedTo(ChronoUnit.SECONDS).toString(),
                        Integer.toString(range.timeline()),
                        Integer.toString(range.majorVersion()),
                        range.instance(),
                        range.repository()));
        return table;
    }
}
