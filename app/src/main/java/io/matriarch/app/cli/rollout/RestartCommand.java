package io.matriarch.app.cli.rollout;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.MaintenanceOutput;
import io.matriarch.app.cli.operation.NoTerminate;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.operation.StartTime;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.request.RestartRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restart",
        description = "Restart PostgreSQL on an instance, keeping its role, or on all instances in turn.",
        footer = {
            "",
            "Examples:",
            "  matriarch restart pg-test pg-test-2",
            "  matriarch restart pg-test --rolling --dry-run",
            "  matriarch restart pg-test --rolling --pending --at 2027-01-31T02:00+01:00",
            "",
            MaintenanceOutput.JSON_HELP
        })
public final class RestartCommand extends OperationCommand {

    public static final Duration FOR_ALL_INSTANCES = Duration.ofHours(2);

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(index = "1", arity = "0..1", paramLabel = "INSTANCE", description = "Instance to restart.")
    private @Nullable InstanceId instance;

    @Option(
            names = "--rolling",
            description = "Restart the standbys one at a time, then the primary after a switchover.")
    private boolean rolling;

    @Option(names = "--pending", description = "Restart only where a parameter change is waiting for it.")
    private boolean pending;

    @Option(
            names = "--abort",
            description = "End the rolling restart or minor upgrade in progress after its current step.")
    private boolean abort;

    @Mixin
    private final StartTime start = new StartTime();

    @Mixin
    private final NoTerminate noTerminate = new NoTerminate();

    public RestartCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public String nothingToDo() {
        return "no restart is pending";
    }

    @Override
    public Duration timeout() {
        return rolling ? FOR_ALL_INSTANCES : super.timeout();
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        if (Stream.of(instance != null, rolling, abort).filter(given -> given).count() != 1) {
            throw CliFailure.usage("give exactly one of INSTANCE, --rolling and --abort");
        }
        if (abort && hasOptions()) {
            throw CliFailure.usage("--abort cannot be used with --pending or --at");
        }
        if (abort) {
            return post(server, Paths.cluster(cluster) + "/restart/abort", new NoBody(), AnswerBody.class);
        }
        if (instance != null && !hasOptions()) {
            return post(
                    server,
                    noTerminate.on(Paths.instance(cluster, instance) + "/restart"),
                    new NoBody(),
                    AnswerBody.class);
        }
        var body = new RestartRequest(
                Optional.ofNullable(instance).map(InstanceId::value),
                Optional.of(rolling),
                Optional.of(pending),
                start.text(),
                Optional.empty());
        return post(server, noTerminate.on(Paths.cluster(cluster) + "/restart"), body, AnswerBody.class);
    }

    private boolean hasOptions() {
        return pending || start.text().isPresent();
    }
}
