package io.matriarch.app.cli.explain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.StateBody;
import io.matriarch.orchestrator.wire.VerificationBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replay",
        description = "Replay the journal and show the cluster state at a given event or time.",
        footer = {
            "",
            "Examples:",
            "  matriarch replay pg-test",
            "  matriarch replay pg-test --at 17",
            "  matriarch replay pg-test --at 2026-01-31T12:00:00Z --output json",
            "  matriarch replay pg-test --verify",
            "",
            "--verify exits with 1 if the live state differs from the replayed state."
        })
public final class ReplayCommand extends ClientCommand {

    private static final JsonMapper JSON = WireJson.lenient();

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = {"--time", "--at"},
            paramLabel = "SEQ|TIME",
            description = "Event sequence number or ISO 8601 time to replay to (default: now).")
    private @Nullable String at;

    @Option(names = "--verify", description = "Compare the live state with the replayed state.")
    private boolean verify;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    public ReplayCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        if (verify && at != null) {
            throw CliFailure.usage("--verify and --at cannot be used together");
        }
        return verify ? verify(server) : state(server);
    }

    private int verify(ServerClient server) {
        var path = Paths.cluster(cluster) + "/verify";
        var body = server.get(path, VerificationBody.class);
        switch (output) {
            case json -> shell().say(JSON.<JsonNode>valueToTree(body).toPrettyString());
            case text -> tell(body);
        }
        if (!body.holds()) {
            throw CliFailure.failed("the live state of %s differs from the replay of its %d events"
                    .formatted(cluster, body.sequence()));
        }
        return ExitCode.DONE;
    }

    private void tell(VerificationBody body) {
        if (body.holds()) {
            shell().say("verified: the live state of %s matches the replay of its %d events"
                    .formatted(cluster, body.sequence()));
        }
        body.differences()
                .forEach(difference -> shell().say("%s: live %s, replayed %s"
                        .formatted(difference.path(), difference.live(), difference.replayed())));
    }

    private int state(ServerClient server) {
        var query = at == null ? "" : "?at=" + URLEncoder.encode(checked(at), StandardCharsets.UTF_8);
        var path = Paths.cluster(cluster) + "/state" + query;
        switch (output) {
            case json -> shell().say(server.get(path, JsonNode.class).toPrettyString());
            case text -> StateText.lines(server.get(path, StateBody.class)).forEach(shell()::say);
        }
        return ExitCode.DONE;
    }

    private static String checked(String at) {
        if (!at.matches("[0-9]{1,18}")) {
            try {
                Instant.parse(at);
            } catch (DateTimeParseException neither) {
                throw CliFailure.usage(
                        "--at '%s': expected a sequence number or a time such as 2026-01-31T12:00:00Z".formatted(at));
            }
        }
        return at;
    }
}
