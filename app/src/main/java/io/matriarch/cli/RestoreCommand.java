package io.matriarch.cli;

import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.RestoreRequest;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = "Take a cluster back to another time, from a backup and the archived WAL.",
        footer = {
            "",
            "The data of that time are made beside those in use, and the cluster goes on",
            "meanwhile. When they are whole they take their place, which costs a second or",
            "two. What fails before that has changed nothing.",
            "",
            "What was written after the target is gone from the cluster then. The data",
            "directory of before stays on its node as data.before-restore-*, until you",
            "delete it. To take a restore back: --latest --timeline with the number of",
            "the timeline that the cluster was on before.",
            "",
            "Examples:",
            "  matriarch restore pg-test --time '2026-01-02 03:04:05+00'",
            "  matriarch restore pg-test --name before-the-migration",
            "  matriarch restore pg-test --xid 4711 --exclusive",
            "  matriarch restore pg-test --latest --timeline 3",
            "  matriarch restore pg-test --immediate --backup 20260102-030405F"
        })
final class RestoreCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @ArgGroup(exclusive = true, multiplicity = "1")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Target target;

    /** One of them. */
    static final class Target {
        @Option(names = "--time", paramLabel = "TIME", description = "All that was committed by then; with its zone.")
        private @Nullable String time;

        @Option(names = "--lsn", paramLabel = "LSN", description = "All that was written up to this position.")
        private @Nullable String lsn;

        @Option(names = "--xid", paramLabel = "XID", description = "All that was committed up to this transaction.")
        private @Nullable String xid;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "What was there at this restore point (pg_create_restore_point).")
        private @Nullable String name;

        @Option(names = "--immediate", description = "As early as the backup allows.")
        private boolean immediate;

        @Option(names = "--latest", description = "As late as the archive allows.")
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
            throw new IllegalStateException("picocli lets nobody through without a target");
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
            description = "Begin with this one, see matriarch backups; default: the last before the target.")
    private @Nullable String backup;

    @Option(names = "--timeline", paramLabel = "NUMBER", description = "Follow this history; default: the newest.")
    private @Nullable Integer timeline;

    @Option(names = "--exclusive", description = "Stop just before the time, the position or the transaction.")
    private boolean exclusive;

    @Option(
            names = "--instance",
            paramLabel = "INSTANCE",
            description = "Where, and who leads afterwards; default: the leader, if it has backups.")
    private @Nullable InstanceId instance;

    RestoreCommand(Shell shell) {
        super(shell);
    }

    @Override
    ClusterName cluster() {
        return cluster;
    }

    @Override
    Duration patience() {
        return Duration.ofDays(2);
    }

    @Override
    AnswerBody begin(ServerClient server) {
        var body = new RestoreRequest(
                target.kind(),
                target.value(),
                Optional.ofNullable(backup),
                Optional.ofNullable(timeline),
                exclusive ? Optional.of(true) : Optional.empty(),
                Optional.ofNullable(instance).map(InstanceId::value));
        return server.post(Paths.restore(cluster), body, AnswerBody.class);
    }
}
