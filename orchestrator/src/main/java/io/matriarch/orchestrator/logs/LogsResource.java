package io.matriarch.orchestrator.logs;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.orchestrator.route.BoundedRequests;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Period;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.logs.LogQuery;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.PatternSyntaxException;

/** The logs of a cluster's members. They quote statements and their data, so only an admin may read them. */
public final class LogsResource {

    private static final int MEMBERS_AT_ONCE = 16;
    private static final int LONGEST_GREP = 500;

    private static final Parameter INSTANCE =
            Parameter.query("instance", InstanceId.class, "Only the logs of this member.");
    private static final Parameter SOURCE = Parameter.query(
            "source",
            String.class,
            "Only these sources, separated by commas: `%s`.".formatted(String.join("`, `", LogQuery.SOURCES)));
    private static final Parameter GREP = Parameter.query(
                    "grep",
                    String.class,
                    "Only entries in which this Java regular expression is found. Without a capital letter it ignores case.")
            .atMost(LONGEST_GREP);
    private static final Parameter LINES = Parameter.query(
                    "lines", long.class, "The largest number of entries; with a cursor, of each member.")
            .atLeast(0)
            .atMost(LogQuery.MOST_LINES)
            .byDefault(LogQuery.USUAL_LINES);
    private static final Parameter CURSOR = Parameter.query(
            "cursor",
            String.class,
            "From the last answer: return what was written since. Repeat its `instance`, `source` and `grep`.");

    private final ClusterGateway gateway;
    private final Inspector inspector;
    private final InstantSource clock;

    public LogsResource(ClusterGateway gateway, Inspector inspector, InstantSource clock) {
        this.gateway = gateway;
        this.inspector = inspector;
        this.clock = clock;
    }

    public List<Route> routes() {
        return List.of(Route.get("/v1/clusters/{name}/logs", this::logs)
                .requiring(ApiRole.ADMIN)
                .withContract(Contract.of("The logs of PostgreSQL, the agents and the sidecars, merged by time.")
                        .withDescription(
                                "The newest entries, read from each member's files over SSH. To follow them, repeat the request with the `cursor` of each answer.")
                        .taking(INSTANCE, SOURCE, GREP, Parameters.SINCE, Parameters.UNTIL, LINES, CURSOR)
                        .returning(LogsBody.class, "Also if members are unreachable; `notes` names them.")));
    }

    private CompletionStage<HttpResponse> logs(Call call) {
        var cluster = call.checkParameters().cluster();
        var now = clock.instant();
        var query = query(call, now);
        var cursor = cursor(call, query);
        return call.view(gateway)
                .thenCompose(view -> BoundedRequests.map(members(call, view), MEMBERS_AT_ONCE, member -> {
                    var asked =
                            cursor.map(read -> query.following(read.of(member))).orElse(query);
                    return inspector
                            .ask(view, member, new Inspection.Logs(asked))
                            .thenApply(inspected -> new LogMerge.Reply(member, asked, inspected));
                }))
                .thenApply(replies -> Responses.with(
                        Responses.json(200, LogMerge.of(cluster, query, replies, now)), "Cache-Control", "no-store"));
    }

    private static LogQuery query(Call call, Instant now) {
        var period = Period.of(call, now);
        return new LogQuery(
                period.since(),
                period.until(),
                call.parameter(GREP).map(LogsResource::checkedGrep),
                call.parameter(SOURCE).map(LogsResource::sources).orElse(List.of()),
                (int) call.number(LINES),
                Optional.empty());
    }

    private static String checkedGrep(String grep) {
        if (grep.length() > LONGEST_GREP) {
            throw Call.invalidParameter(GREP.name(), grep, "expected at most %d characters".formatted(LONGEST_GREP));
        }
        try {
            return LogQuery.pattern(grep).pattern();
        } catch (PatternSyntaxException invalid) {
            throw Call.invalidParameter(GREP.name(), grep, "invalid regular expression: " + invalid.getDescription());
        }
    }

    private static List<String> sources(String text) {
        var sources = List.of(text.split(",", -1));
        if (!LogQuery.SOURCES.containsAll(sources)) {
            throw Call.invalidParameter(SOURCE.name(), text, "the sources are " + String.join(", ", LogQuery.SOURCES));
        }
        return sources;
    }

    private static Optional<LogCursor> cursor(Call call, LogQuery query) {
        return call.parameter(CURSOR).map(text -> {
            if (query.until().isPresent()) {
                throw Call.invalidParameter(CURSOR.name(), text, "cursor and until cannot be used together");
            }
            return LogCursor.parse(text)
                    .orElseThrow(() -> Call.invalidParameter(CURSOR.name(), text, "expected the cursor of an answer"));
        });
    }

    private static List<InstanceId> members(Call call, ClusterView view) {
        var all = List.copyOf(view.state().instances().keySet());
        var named = call.parameter(INSTANCE).map(LogsResource::instance);
        if (named.isPresent() && !all.contains(named.get())) {
            throw Rejection.of(new Refusal.NoSuchInstance(call.cluster(), named.get()));
        }
        return named.map(List::of).orElse(all);
    }

    private static InstanceId instance(String name) {
        try {
            return InstanceId.parse(name);
        } catch (IllegalArgumentException invalid) {
            throw Call.invalidParameter(
                    INSTANCE.name(), name, "an instance name must be <cluster>-<seq>, such as pg-test-1");
        }
    }
}
