package io.matriarch.app.cli.upgrade;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.MaintenanceOutput;
import io.matriarch.app.cli.operation.NoTerminate;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.operation.StartTime;
import io.matriarch.app.cli.rollout.RestartCommand;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.MinorUpgradeRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "upgrade",
        description =
                "Upgrade PostgreSQL: to the minor version that is installed on the hosts, or with --to to a major version.",
        footer = {
            "",
            "Examples:",
            "  matriarch upgrade pg-test --dry-run",
            "  matriarch upgrade pg-test",
            "  matriarch upgrade pg-test --at 2027-01-31T02:00+01:00",
            "  matriarch upgrade pg-test --to 18 --dry-run",
            "  matriarch upgrade pg-test --to 18",
            "  matriarch upgrade pg-test --to 18 --reversible",
            "  matriarch upgrade pg-test --finish",
            "  matriarch upgrade pg-test --rollback --dry-run",
            "",
            "Install the new packages on all hosts first. The standbys are restarted one at a time, then the primary after a switchover.",
            "With --to, writes wait for pg_upgrade instead, and one standby stays on the old version until --finish or --rollback.",
            "With --to, --dry-run is a rehearsal: it is recorded, and DDL waits while it reads the schema.",
            MaintenanceOutput.JSON_HELP
        })
public final class UpgradeCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Mixin
    private final StartTime start = new StartTime();

    @Mixin
    private final MajorUpgradeOptions major = new MajorUpgradeOptions();

    @Mixin
    private final NoTerminate noTerminate = new NoTerminate();

    public UpgradeCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public boolean previews(ServerClient server) {
        return !major.starts() && super.previews(server);
    }

    @Override
    public String nothingToDo() {
        return "every instance runs the version that is installed on its host";
    }

    @Override
    public Duration timeout() {
        return major.isGiven() ? MajorUpgradeOptions.TIMEOUT : RestartCommand.FOR_ALL_INSTANCES;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        if (major.isGiven()) {
            if (start.text().isPresent()) {
                throw CliFailure.usage("a major upgrade cannot be scheduled with --at");
            }
            return major.begin(this, server, cluster, noTerminate);
        }
        var body = new MinorUpgradeRequest(start.text(), Optional.empty());
        return post(server, noTerminate.on(Paths.cluster(cluster) + "/minor-upgrade"), body, AnswerBody.class);
    }
}
