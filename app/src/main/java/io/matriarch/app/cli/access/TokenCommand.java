package io.matriarch.app.cli.access;

import io.matriarch.app.cli.client.ChangeCommand;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.CommandGroup;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.request.TokenRequest;
import io.matriarch.orchestrator.wire.TokenBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "token",
        description = "Create, list and revoke API tokens.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  matriarch token create alice --role operator",
            "  matriarch token list",
            "  matriarch token revoke alice",
            "",
            "These commands require the role admin for all clusters."
        })
public final class TokenCommand extends CommandGroup {

    private static final String PATH = "/v1/tokens";

    private TokenCommand() {}

    public static CommandLine withSubcommands(Shell shell) {
        return new CommandLine(new TokenCommand())
                .addSubcommand(new Create(shell))
                .addSubcommand(new ListAll(shell))
                .addSubcommand(new Revoke(shell));
    }

    /** The argument is not quoted, since it may be a token. */
    private static String checkedName(String name) {
        if (!TokenText.isName(name)) {
            throw CliFailure.usage("NAME: " + TokenText.NAME_RULE);
        }
        return name;
    }

    private static String clusters(TokenBody token) {
        return token.clusters().map(names -> String.join(",", names)).orElse("(all)");
    }

    private static String time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    @Command(
            name = "create",
            description = "Create a token and print it. The server keeps only its hash, so it cannot be shown again.",
            footer = {
                "",
                "Examples:",
                "  matriarch token create prometheus --expires 365d >prometheus.token",
                "  matriarch token create alice --role operator --cluster pg-test --expires 12h",
                "",
                "Roles:",
                "  viewer    reads state, events, metrics and the audit log",
                "  operator  also switchover, failover, pause, resume, restart, reinit, backup, check, drill",
                "  admin     everything",
                "",
                "Text output has the token alone on stdout. JSON output is {name, role, clusters, expires, token, ...}."
            })
    private static final class Create extends ChangeCommand {

        @Parameters(index = "0", paramLabel = "NAME", description = "Who uses it; recorded as the caller of commands.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private String name;

        @Option(names = "--role", paramLabel = "ROLE", description = "viewer, operator or admin (default: viewer).")
        private ApiRole role = ApiRole.VIEWER;

        @Option(
                names = "--cluster",
                paramLabel = "CLUSTER",
                split = ",",
                description = "Limit the token to this cluster; may be repeated (default: all clusters).")
        private @Nullable List<ClusterName> clusters;

        @Option(
                names = "--expires",
                paramLabel = "DURATION",
                defaultValue = "90d",
                converter = Durations.class,
                description = "Lifetime, e.g. 12h or 30d (default: ${DEFAULT-VALUE}; at most 3650d).")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private Duration expires;

        @Mixin
        private final OutputOption output = new OutputOption();

        Create(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var request = new TokenRequest(
                    checkedName(name),
                    Optional.of(role.word()),
                    Optional.ofNullable(clusters)
                            .map(names -> names.stream().map(ClusterName::value).toList()),
                    Optional.of(expires.toSeconds()));
            var token = server.post(PATH, request, TokenBody.class);
            output.show(shell(), token, () -> {
                shell().say(token.token().orElseThrow());
                shell().warn("created token %s: role %s, clusters %s, expires %s"
                        .formatted(token.name(), token.role(), clusters(token), time(token.expires())));
            });
            token.warning().ifPresent(warning -> shell().warn("matriarch: warning: " + warning));
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "list",
            description = "List the tokens, with those that expired or were revoked in the last 30 days.",
            footer = {"", "Examples:", "  matriarch token list", "  matriarch token list --output json"})
    private static final class ListAll extends ClientCommand {

        @Mixin
        private final OutputOption output = new OutputOption();

        ListAll(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var tokens = List.of(server.get(PATH, TokenBody[].class));
            var table = new Table("NAME", "ROLE", "CLUSTERS", "STATE", "EXPIRES", "CREATED", "BY");
            tokens.forEach(token -> table.add(
                    token.name(),
                    token.role(),
                    clusters(token),
                    token.state(),
                    time(token.expires()),
                    time(token.created()),
                    token.createdBy()));
            output.show(shell(), tokens, () -> table.lines().forEach(shell()::say));
            return ExitCode.DONE;
        }
    }

    @Command(
            name = "revoke",
            description = "Revoke a token on all orchestrators, and end its open streams.",
            footer = {"", "Examples:", "  matriarch token revoke alice --reason 'left the team'"})
    private static final class Revoke extends ChangeCommand {

        @Parameters(index = "0", paramLabel = "NAME", description = "The token's name.")
        @SuppressWarnings("NullAway.Init") // picocli fills it in
        private String name;

        @Mixin
        private final OutputOption output = new OutputOption();

        Revoke(Shell shell) {
            super(shell);
        }

        @Override
        public int run(ServerClient server) {
            var token = server.delete(PATH + "/" + checkedName(name), TokenBody.class);
            output.show(shell(), token, () -> shell().say("token %s is revoked".formatted(token.name())));
            return ExitCode.DONE;
        }
    }
}
