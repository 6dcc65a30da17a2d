package io.matriarch.app.cli.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.NoTerminate;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.orchestrator.request.MajorUpgradeRequest;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.request.RollbackRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code matriarch upgrade} that concern a major upgrade. */
final class MajorUpgradeOptions {

    /** It ends with a full backup. */
    static final Duration TIMEOUT = Duration.ofHours(24);

    @Option(
            names = "--to",
            paramLabel = "MAJOR",
            description = "Upgrade to this major version with pg_upgrade, e.g. 18.")
    private @Nullable Integer to;

    @Option(
            names = "--fallback",
            paramLabel = "INSTANCE",
            description =
                    "With --to: the standby that stays on the old version until --finish (default: the last eligible one).")
    private @Nullable String fallback;

    @Option(
            names = "--no-fallback",
            description = "With --to: upgrade all standbys. Only a backup can undo the upgrade then.")
    private boolean noFallback;

    @Option(
            names = "--drop-slots",
            description = "With --to: accept the loss of the replication slots that cannot carry over.")
    private boolean dropSlots;

    @Option(
            names = "--reset-subscriptions",
            description =
                    "With --to: accept that subscriptions lose their positions, as they do from PostgreSQL 16 or older.")
    private boolean resetSubscriptions;

    @Option(
            names = "--trust",
            paramLabel = "ROLE",
            description =
                    "With --to: let this role's functions, operators and domains run as the superuser while the schema is restored. Can be repeated.")
    private List<String> trusted = new ArrayList<>();

    @Option(
            names = "--reversible",
            description =
                    "With --to: let the fallback follow the new primary until --finish, so that --rollback keeps every write.")
    private boolean reversible;

    @Option(
            names = "--force",
            description =
                    "With --rollback of a reversible upgrade: accept the loss of what has not arrived at the fallback.")
    private boolean force;

    @Option(
            names = {"--finish", "--confirm"},
            description = "Finish a major upgrade: upgrade the fallback, and delete the old data directories.")
    private boolean confirm;

    @Option(
            names = "--rollback",
            description =
                    "Undo a major upgrade: promote the fallback. All writes since the upgrade are lost, unless it is reversible.")
    private boolean rollback;

    /** Whether any of them was given: then the command is not about a minor upgrade. */
    boolean isGiven() {
        return to != null || confirm || rollback || force || hasDetails();
    }

    private boolean hasDetails() {
        return fallback != null || noFallback || dropSlots || resetSubscriptions || !trusted.isEmpty() || reversible;
    }

    /** Then a dry run is an operation too: the rehearsal. */
    boolean starts() {
        return to != null;
    }

    AnswerBody begin(PlannedCommand command, ServerClient server, ClusterName cluster, NoTerminate noTerminate) {
        var dryRun = command.isDryRun();
        var path = Paths.cluster(cluster) + "/major-upgrade";
        if (Stream.of(to != null, confirm, rollback).filter(given -> given).count() != 1) {
            throw CliFailure.usage("a major upgrade takes exactly one of --to, --confirm and --rollback");
        }
        if (force && !rollback) {
            throw CliFailure.usage("--force goes with --rollback");
        }
        if (to != null) {
            var request = new MajorUpgradeRequest(
                    to,
                    Optional.ofNullable(fallback),
                    Optional.of(noFallback),
                    Optional.of(dryRun),
                    Optional.of(dropSlots),
                    Optional.of(resetSubscriptions).filter(given -> given),
                    Optional.of(trusted).filter(some -> !some.isEmpty()),
                    Optional.of(reversible).filter(given -> given));
            return dryRun
                    ? rehearse(command, server.post(noTerminate.on(path), request, AnswerBody.class))
                    : command.post(server, noTerminate.on(path), request, AnswerBody.class);
        }
        if (hasDetails()) {
            throw CliFailure.usage(
                    "--fallback, --no-fallback, --drop-slots, --reset-subscriptions, --trust and --reversible cannot be used with --confirm or --rollback");
        }
        if (confirm) {
            return command.post(server, noTerminate.on(path + "/confirm"), new NoBody(), AnswerBody.class);
        }
        if (command.lacksConsent() && !isReversible(server, cluster)) {
            throw CliFailure.usage(
                    "--rollback discards all writes since the upgrade; confirm with --yes, or use `matriarch abort`, which loses no commit");
        }
        var request = new RollbackRequest(Optional.of(force).filter(given -> given), Optional.empty());
        return command.post(server, noTerminate.on(path + "/rollback"), request, AnswerBody.class);
    }

    /** Such a rollback loses nothing without --force, which is consent by itself. */
    private static boolean isReversible(ServerClient server, ClusterName cluster) {
        return server.get(Paths.cluster(cluster) + "/state", JsonNode.class)
                .at("/state/majorUpgrade/plan/consent/reversible")
                .asBoolean();
    }

    private static AnswerBody rehearse(PlannedCommand command, AnswerBody answer) {
        answer.warning().ifPresent(warning -> command.shell().warn("matriarch: warning: " + warning));
        return answer;
    }
}
