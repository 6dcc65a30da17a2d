package io.matriarch.app.cli.site;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.NoTerminate;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.DryRunRequest;
import io.matriarch.orchestrator.request.SiteRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.SiteBody;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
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
        name = "site",
        description = "Show or change which of two sites is writable.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch site status",
            "  matriarch site switchover pg-west",
            "  matriarch site promote pg-west --force --dry-run"
        })
public final class SiteCommand extends CommandGroup {

    private static final String DROP_SLOTS =
            "Accept the loss of users' replication slots that are not ready at the standby site.";
    private static final Duration FOR_CHECKS = Duration.ofSeconds(30);
    private static final Duration FOR_REPORTS = Duration.ofSeconds(10);

    private SiteCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new SiteCommand())
                .addSubcommand(new SiteStatusCommand(shell))
                .addSubcommand(new Switchover(shell))
                .addSubcommand(new Demote(shell))
                .addSubcommand(new Promote(shell))
                .addSubcommand(new Refuse(shell))
                .addSubcommand(new Rejoin(shell));
    }

    private static SiteBody status(ServerClient server, ClusterName cluster) {
        return server.get(Paths.site(cluster), SiteBody.class);
    }

    private static Optional<String> reasonIn(AnswerBody preview) {
        return preview.events().stream()
                .flatMap(event -> EventBody.read(event).stream())
                .flatMap(event ->
                        event instanceof SiteRoleChanged changed ? Stream.of(changed.reason()) : Stream.<String>empty())
                .findFirst();
    }

    @Command(
            name = "switchover",
            description =
                    "Make a standby cluster writable and its upstream a standby of it, without data loss or a new copy.",
            footer = {
                "",
                "Examples:",
                "  matriarch site switchover pg-west --dry-run",
                "  matriarch site switchover pg-west",
                "",
                "Both clusters must belong to this installation; otherwise use `site demote` and `site promote`. Waits up to 30 s for the checks to pass.",
                SiteChangeCommand.JSON_HELP
            })
    static final class Switchover extends SiteChangeCommand {

        @Parameters(index = "0", paramLabel = "STANDBY_CLUSTER", description = "The cluster that becomes writable.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Option(names = "--drop-slots", description = DROP_SLOTS)
        private boolean dropSlots;

        private Optional<SiteBody> before = Optional.empty();

        @Mixin
        private final NoTerminate noTerminate = new NoTerminate();

        Switchover(Shell shell) {
            super(shell, "switchover", FOR_CHECKS);
        }

        @Override
        String path() {
            return noTerminate.on(super.path());
        }

        @Override
        ClusterName cluster() {
            return cluster;
        }

        @Override
        Object request(boolean preview) {
            return new SiteRequests.Planned(Optional.of(dropSlots), Optional.of(preview));
        }

        @Override
        List<String> prepare(ServerClient server, AnswerBody preview) {
            var site = status(server, cluster);
            before = Optional.of(site);
            return Stream.concat(
                            Stream.of("%s becomes writable, and %s its standby".formatted(cluster, site.peer())),
                            site.plan().stream())
                    .toList();
        }

        @Override
        ClusterName origin() {
            return new ClusterName(before.orElseThrow().peer());
        }

        @Override
        void follow(SiteFollower follower) {
            follower.include(cluster, before.orElseThrow().sequence());
            super.follow(follower);
        }
    }

    @Command(
            name = "demote",
            description = "Stop writes at this site, and print the token with which the other site is promoted.",
            footer = {
                "",
                "Examples:",
                "  matriarch site demote pg-east --dry-run",
                "  matriarch site demote pg-east > token.txt",
                "",
                "Standard output is the token alone; on a demoted cluster it is printed again. No site is writable until the other one takes the token or refuses it. Waits up to 30 s for the checks to pass.",
                SiteChangeCommand.JSON_HELP
            })
    static final class Demote extends SiteChangeCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "The writable cluster.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Option(names = "--drop-slots", description = DROP_SLOTS)
        private boolean dropSlots;

        @Mixin
        private final NoTerminate noTerminate = new NoTerminate();

        Demote(Shell shell) {
            super(shell, "demote", FOR_CHECKS);
        }

        @Override
        String path() {
            return noTerminate.on(super.path());
        }

        @Override
        ClusterName cluster() {
            return cluster;
        }

        @Override
        Object request(boolean preview) {
            return new SiteRequests.Planned(Optional.of(dropSlots), Optional.of(preview));
        }

        @Override
        boolean printsToken() {
            return true;
        }

        @Override
        Optional<String> issuedToken(ServerClient server) {
            var site = status(server, cluster);
            return site.token().filter(_ -> site.role().equals(SiteRole.DEMOTED.word()));
        }

        @Override
        List<String> prepare(ServerClient server, AnswerBody preview) {
            return status(server, cluster).plan();
        }

        @Override
        void follow(SiteFollower follower) {
            follower.followUntil(event -> SiteFollower.tokenIn(event).isPresent());
        }
    }

    @Command(
            name = "promote",
            description =
                    "Make a standby cluster writable: with the token of the other site, or by force after a disaster.",
            footer = {
                "",
                "Examples:",
                "  matriarch site promote pg-west --token $TOKEN",
                "  matriarch site promote pg-west --force --dry-run",
                "  matriarch site promote pg-west --force",
                "",
                "Without --token it waits up to 10 s for the agents to notice that the other site has stopped.",
                SiteChangeCommand.JSON_HELP
            })
    static final class Promote extends SiteChangeCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "The standby cluster.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Option(
                names = "--token",
                paramLabel = "TOKEN",
                description = "From `site demote` (default: the one that the other site's servers show).")
        private @Nullable String token;

        @Option(
                names = "--force",
                description =
                        "Promote without a token, and lose the commits that have not arrived. Prints the possible loss first. Refused while a primary answers at the other site.")
        private boolean force;

        Promote(Shell shell) {
            super(shell, "promote", FOR_REPORTS);
        }

        @Override
        ClusterName cluster() {
            return cluster;
        }

        @Override
        Object request(boolean preview) {
            if (force && token != null) {
                throw CliFailure.usage("give either --token or --force");
            }
            return new SiteRequests.Promote(Optional.ofNullable(token), Optional.of(force), Optional.of(preview));
        }

        @Override
        boolean mayPass(CliFailure refusal) {
            return force ? refusal.is(Refusal.NotReady.OTHER_SITE_WRITABLE) : token == null && refusal.isTemporary();
        }

        @Override
        List<String> prepare(ServerClient server, AnswerBody preview) {
            return preview.events().isEmpty()
                    ? List.of()
                    : List.of("%s becomes writable: %s"
                            .formatted(
                                    cluster,
                                    reasonIn(preview).orElse("it has the other site's token, so nothing is lost")));
        }
    }

    @Command(
            name = "refuse",
            description = "Refuse a token for good, so that the site that issued it becomes writable again.",
            footer = {
                "",
                "Examples:",
                "  matriarch site refuse pg-west --token $TOKEN",
                "",
                "The demoted site resumes as soon as its agents see the refusal.",
                SiteChangeCommand.JSON_HELP
            })
    static final class Refuse extends SiteChangeCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "The standby cluster.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        @Option(
                names = "--token",
                paramLabel = "TOKEN",
                required = true,
                description = "From `site demote` or `site status`.")
        private String token = "";

        Refuse(Shell shell) {
            super(shell, "refuse", Duration.ZERO);
        }

        @Override
        ClusterName cluster() {
            return cluster;
        }

        @Override
        Object request(boolean preview) {
            return new SiteRequests.Refuse(token, Optional.of(preview));
        }
    }

    @Command(
            name = "rejoin",
            description =
                    "Make a cluster the standby of the site that was promoted by force: quarantine its extra WAL and rewind it.",
            footer = {
                "",
                "Examples:",
                "  matriarch site rejoin pg-east --dry-run",
                "  matriarch site rejoin pg-east",
                "",
                "Waits up to 30 s for the cluster to be fenced, which happens once one of its agents reaches the other site.",
                SiteChangeCommand.JSON_HELP
            })
    static final class Rejoin extends SiteChangeCommand {

        @Parameters(index = "0", paramLabel = "CLUSTER", description = "The cluster that was writable before.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private ClusterName cluster;

        Rejoin(Shell shell) {
            super(shell, "rejoin", FOR_CHECKS);
        }

        @Override
        ClusterName cluster() {
            return cluster;
        }

        @Override
        Object request(boolean preview) {
            return new DryRunRequest(Optional.of(preview));
        }

        @Override
        List<String> prepare(ServerClient server, AnswerBody preview) {
            return reasonIn(preview).map(reason -> "%s becomes the standby: %s".formatted(cluster, reason)).stream()
                    .toList();
        }

        @Override
        void follow(SiteFollower follower) {
            super.follow(follower);
            var kept = follower.events()
                    .flatMap(event -> quarantineIn(event).stream())
                    .toList();
            (kept.isEmpty() ? List.of("no member has reported any") : kept)
                    .forEach(line -> progress().say("quarantine: " + line));
        }

        private static Optional<String> quarantineIn(ClusterEvent event) {
            return event instanceof InstanceRebuildStarted started
                            && started.rebuild().method() == Rebuild.Method.REWIND
                    ? started.rebuild()
                            .wal()
                            .map(wal -> "%s, in <base>/%s/quarantine".formatted(wal.words(), started.instance()))
                    : Optional.empty();
        }
    }
}
