package io.matriarch.app.cli.status;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.EventPrinter;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Times;
import io.matriarch.orchestrator.event.EventTypes;
import io.matriarch.orchestrator.wire.EventsBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "events",
        description = "Show the event journal of a cluster, with the reason for each decision.",
        footer = {
            "",
            "Examples:",
            "  matriarch events pg-test",
            "  matriarch events pg-test --follow",
            "  matriarch events pg-test --since 2h --type leader,failover",
            "  matriarch events pg-test --from 17 --output json",
            "",
            "JSON output has one object per line: {\"sequence\", \"type\", \"at\", ...}."
        })
public final class EventsCommand extends ClientCommand {

    private static final JsonMapper JSON = WireJson.lenient();
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final String DATA = "data:";

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(names = "--follow", description = "Keep running and print new events as they occur.")
    private boolean follow;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    @Option(
            names = "--from",
            paramLabel = "SEQ",
            description = "First sequence number to show (default: ${DEFAULT-VALUE}).")
    private long from = 1;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Only events from this ISO 8601 time, date or age on, e.g. 2h.")
    private @Nullable String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Only events up to this time.")
    private @Nullable String until;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "Only events of these comma-separated types, e.g. leader-suspected. A first word such as failover matches all that begin with it.")
    private List<String> types = new ArrayList<>();

    private final EventPrinter printer;

    public EventsCommand(Shell shell) {
        super(shell);
        printer = new EventPrinter(shell);
    }

    @Override
    public int run(ServerClient server) {
        if (from < 1) {
            throw CliFailure.usage("--from must be 1 or greater");
        }
        if (follow && until != null) {
            throw CliFailure.usage("--follow and --until cannot be used together");
        }
        var name = cluster;
        var wanted = wantedTypes();
        if (follow) {
            follow(server, name, since == null ? from : list(server, name), wanted);
        } else {
            list(server, name);
        }
        return ExitCode.DONE;
    }

    private Predicate<JsonNode> wantedTypes() {
        if (types.isEmpty()) {
            return _ -> true;
        }
        try {
            var names = EventTypes.parse(String.join(",", types)).names();
            return event -> names.contains(event.path("type").asText());
        } catch (IllegalArgumentException invalid) {
            throw CliFailure.usage("--type '%s': %s".formatted(String.join(",", types), invalid.getMessage()));
        }
    }

    /** Returns the sequence number after the end of the journal. */
    private long list(ServerClient server, ClusterName name) {
        var next = from;
        while (true) {
            var query = new Query(Paths.events(name, next))
                    .with("since", since)
                    .with("until", until)
                    .with("type", types.isEmpty() ? null : String.join(",", types));
            var page = server.get(query.toString(), EventsBody.class);
            page.events().forEach(this::show);
            if (page.events().isEmpty()) {
                return page.next();
            }
            next = page.next();
        }
    }

    /**
     * Runs until the process ends or the server stays unreachable. After a lost connection it resumes at the same
     * event.
     */
    private void follow(ServerClient server, ClusterName name, long first, Predicate<JsonNode> wanted) {
        var next = first;
        var seen = false;
        var giveUpAt = shell().deadline(TIMEOUT);
        while (true) {
            try (var stream = server.stream("%s/events/stream?from=%d".formatted(Paths.cluster(name), next));
                    var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                seen = true;
                for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                    giveUpAt = shell().deadline(TIMEOUT);
                    if (line.startsWith(DATA)) {
                        var event = JSON.readTree(line.substring(DATA.length()));
                        if (wanted.test(event)) {
                            show(event);
                        }
                        next = event.path("sequence").asLong() + 1;
                    }
                }
            } catch (JsonProcessingException otherServer) {
                throw CliFailure.failed(
                        "cannot parse the event stream; check that MATRIARCH_URL points to a compatible Matriarch server");
            } catch (IOException broken) {
                // The loop reconnects.
            } catch (CliFailure failure) {
                if (failure.exitCode() != ExitCode.UNREACHABLE || !seen || shell().isPast(giveUpAt)) {
                    throw failure;
                }
            }
            shell().rest(RETRY);
        }
    }

    private void show(JsonNode event) {
        switch (output) {
            case text -> printer.print(event);
            case json -> shell().say(event.toString());
        }
    }
}
