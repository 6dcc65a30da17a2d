package io.matriarch.orchestrator.route;

import io.matriarch.orchestrator.wire.Problem;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parameters and errors that a route has by its kind, added to those of its {@link io.matriarch.orchestrator.route.Contract}. */
public final class RouteRules {

    private static final Parameter CLUSTER =
            Parameter.path("name", ClusterName.class, "").suchAs("pg-test");
    private static final Parameter INSTANCE =
            Parameter.path("id", InstanceId.class, "").suchAs("pg-test-2");

    /** The document describes these once, and refers to them. */
    public static final List<Parameter> SHARED_PARAMETERS = List.of(
            CLUSTER,
            INSTANCE,
            Parameters.IF_MATCH,
            Parameters.IDEMPOTENCY_KEY,
            Parameters.FROM,
            Parameters.DELETE_DATA,
            Parameters.SINCE,
            Parameters.UNTIL,
            Parameters.CANDIDATE,
            Parameters.REASON,
            Parameters.NO_TERMINATE,
            Parameters.DRY_RUN,
            Parameters.AGREED);

    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    private RouteRules() {}

    public static List<Parameter> parameters(Route route) {
        var own = route.contract().parameters();
        var all = new ArrayList<Parameter>();
        VARIABLE.matcher(route.template()).results().forEach(variable -> all.add(inPath(route, variable.group(1))));
        own.stream()
                .filter(parameter -> parameter.place() != Parameter.Place.PATH)
                .sorted(Comparator.comparing(Parameter::place))
                .forEach(all::add);
        if (route.isWrite() && !route.secretResponse()) {
            all.add(Parameters.IDEMPOTENCY_KEY);
        }
        if (route.isWrite()) {
            all.add(Parameters.REASON);
        }
        return all;
    }

    private static Parameter inPath(Route route, String name) {
        return Stream.concat(route.contract().parameters().stream(), SHARED_PARAMETERS.stream())
                .filter(parameter -> parameter.place() == Parameter.Place.PATH
                        && parameter.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("the contract of %s lacks {%s}".formatted(route.template(), name)));
    }

    public static SortedSet<Integer> errors(Route route) {
        var contract = route.contract();
        var statuses = new TreeSet<>(List.of(400, 401, 403, 413, 421, 500));
        contract.faults().forEach(fault -> statuses.add(fault.status()));
        if (route.role().isPresent()) {
            statuses.addAll(List.of(429, 503));
        }
        if (route.template().contains("{")) {
            statuses.add(404);
        }
        if (route.isWrite()) {
            statuses.addAll(List.of(415, 422));
        }
        if (route.isWrite() && route.needsClusters()) {
            statuses.addAll(List.of(404, 409));
        }
        if (contract.parameters().contains(Parameters.IF_MATCH)) {
            statuses.add(412);
        }
        if (contract.timesOut()) {
            statuses.add(504);
        }
        return statuses;
    }

    public static Reply problem(int status) {
        var content = new Reply.Content("application/problem+json", Problem.class, false);
        var reply = new Reply(status, meaning(status), List.of(content), List.of());
        return status == 429 || status == 503
                ? reply.withHeaders(Parameter.header("Retry-After", int.class, ""))
                : reply;
    }

    private static String meaning(int status) {
        return switch (status) {
            case 400 -> "malformed-request, malformed-json, invalid-name or invalid-parameter";
            case 401 -> "unauthorized, token-expired or token-revoked: a valid bearer token is required";
            case 403 ->
                "forbidden: the token's role or clusters do not allow the request; foreign-origin: cross-origin request from a web page";
            case 404 -> "no-such-cluster, no-such-instance, no-such-token or no-such-resource";
            case 409 -> "The command was refused; `code` and `detail` give the reason.";
            case 412 -> "precondition-failed: the cluster has newer events than If-Match";
            case 413 -> "too-large";
            case 415 -> "unsupported-media-type";
            case 421 -> "misdirected: the Host header does not name this server";
            case 422 -> "invalid-body, invalid-inventory or idempotency-key-reused";
            case 429 -> "limit-reached or too-many-failed-logins; nothing was done";
            case 500 -> "internal";
            case 503 -> "server-not-ready";
            case 504 -> "timed-out: the outcome of the command is unknown";
            default -> throw new IllegalStateException("status %d has no description".formatted(status));
        };
    }
}
