package io.matriarch.app.cli.backup;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.request.RestoreRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.RestorePlanBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = "Restore a cluster to a point in time from a backup and archived WAL.",
        footer = {
            "",
            "Point-in-time recovery runs in a separate data directory while the cluster",
            "stays online. Switching to the restored data takes 1-2 s of downtime. A",
            "failure before the switch leaves the cluster unchanged. After the switch, a",
            "cluster in strict quorum mode commits nothing until a synchronous standby has",
            "been rewound or cloned; any other commits alone until then.",
            "",
            "Transactions after the recovery target are no longer in the cluster. The",
            "previous data directory is kept on its host as data.before-restore-* until",
            "you delete it. To undo a restore, use --latest --timeline with the timeline",
            "that the cluster was on before.",
            "",
            "Examples:",
            "  matriarch restore pg-test --time '2026-01-02 03:04:05+00'",
            "  matriarch restore pg-test --time '2026-01-02 03:04:05+00' --dry-run",
            "  matriarch restore pg-test --name before-the-migration",
            "  matriarch restore pg-test --xid 4711 --exclusive",
            "  matriarch restore pg-test --latest --timeline 3",
            "  matriarch restore pg-test --immediate --backup 20260102-030405F"
        })
public final class RestoreCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @ArgGroup(exclusive = true, multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Target target;

    /** Exactly one recovery target. */
    static final class Target {
        @Option(
                names = "--time",
                paramLabel = "TIME",
                description = "Recover up to this timestamp; include the time zone.")
        private @Nullable String time;

        @Option(names = "--lsn", paramLabel = "LSN", description = "Recover up to this WAL location.")
        private @Nullable String lsn;

        @Option(names = "--xid", paramLabel = "XID", description = "Recover up to this transaction ID.")
        private @Nullable String xid;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Recover up to this restore point (pg_create_restore_point).")
        private @Nullable String name;

        @Option(names = "--immediate", description = "Stop as soon as the backup is consistent.")
        private boolean immediate;

        @Option(names = "--latest", description = "Recover to the end of the WAL archive.")
        private boolean latest;

        private String kind() {
            if (time != null) {
                return "time";
            } else if (lsn != null) {
                return "lsn";
            } else if (xid != null) {
                return "xid";
            } else if (name != null) {
                return "name";
            } else if (latest) {
                return "latest";
            } else if (immediate) {
                return "immediate";
            }
            throw new IllegalStateException("picocli requires a recovery target");
        }

        private Optional<String> value() {
            return Optional.ofNullable(time)
                    .or(() -> Optional.ofNullable(lsn))
                    .or(() -> Optional.ofNullable(xid))
                    .or(() -> Optional.ofNullable(name));
        }
    }

    @Option(
            names = "--backup",
            paramLabel = "LABEL",
            description = "Backup to restore, see matriarch backups (default: the latest before the target).")
    private @Nullable String backup;

    @Option(
            names = "--timeline",
            paramLabel = "NUMBER",
            description = "Recovery target timeline (default: the one that was live at --time, else the current one).")
    private @Nullable Integer timeline;

    @Option(names = "--exclusive", description = "Stop just before the target time, LSN or transaction.")
    private boolean exclusive;

    @Option(
            names = "--instance",
            paramLabel = "INSTANCE",
            description =
                    "Instance to restore on; it becomes the primary (default: one that can read the backup, the primary first).")
    private @Nullable InstanceId instance;

    @Option(
            names = "--accept-invalid-databases",
            description = "Go on although a DROP DATABASE has left a database invalid at the target.")
    private boolean acceptsInvalid;

    public RestoreCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public Duration timeout() {
        return Duration.ofDays(2);
    }

    @Override
    public boolean showsProgress() {
        return true;
    }

    @Override
    public boolean previews(ServerClient server) {
        var plan = server.post(Paths.restore(cluster) + "/plan", request(), RestorePlanBody.class);
        plan.warnings().forEach(warning -> shell().warn("matriarch: warning: " + warning));
        format().show(shell(), plan, () -> lines(plan).forEach(shell()::say));
        show(plan);
        return true;
    }

    private static List<String> lines(RestorePlanBody plan) {
        return List.of(
                "dry run: would restore %s to %s".formatted(plan.cluster(), plan.target()),
                "  Host      %s, which is the primary afterwards".formatted(plan.instance()),
                "  Backup    %s in %s: %s, PostgreSQL %d"
                        .formatted(plan.backup(), plan.repository(), Amounts.bytes(plan.bytes()), plan.majorVersion()),
                "  Timeline  %d, with about %s of WAL to replay"
                        .formatted(plan.timeline(), Amounts.bytes(plan.walBytes())),
                "  Expected  about %s, by %s"
                        .formatted(Amounts.duration(Duration.ofSeconds(plan.expectedSeconds())), plan.estimatedFrom()));
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        return post(server, Paths.restore(cluster), request(), AnswerBody.class);
    }

    private RestoreRequest request() {
        return new RestoreRequest(
                target.kind(),
                target.value(),
                Optional.ofNullable(backup),
                Optional.ofNullable(timeline),
                exclusive ? Optional.of(true) : Optional.empty(),
                Optional.ofNullable(instance).map(InstanceId::value),
                Optional.of(true).filter(_ -> acceptsInvalid));
    }
}
