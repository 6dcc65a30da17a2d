package io.matriarch.orchestrator.route;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.scaladsl.model.IllegalUriException;
import akka.util.ByteString;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Plan;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A request that matched a route.
 *
 * @param contract of its route
 * @param captures the path's variables by name
 * @param body whole, and no larger than the route allows
 * @param login whose caller has the role that the route requires
 * @param timeLeft until the request times out
 */
public record Call(
        HttpRequest request,
        Contract contract,
        SortedMap<String, String> captures,
        ByteString body,
        Login login,
        Supplier<Duration> timeLeft) {

    public boolean isDryRun() {
        return flag(Parameters.DRY_RUN);
    }

    /** Sends the command to a cluster with the options of this call. It is not started once the call has timed out. */
    public CompletionStage<CommandAnswer> send(ClusterGateway gateway, ClusterName cluster, ClusterCommand command) {
        return send(gateway, cluster, command, false);
    }

    /** The same for a command that may stop a server as planned, and so obeys {@link Parameters#NO_TERMINATE}. */
    public CompletionStage<CommandAnswer> sendDraining(
            ClusterGateway gateway, ClusterName cluster, ClusterCommand command) {
        return send(gateway, cluster, command, flag(Parameters.NO_TERMINATE));
    }

    private CompletionStage<CommandAnswer> send(
            ClusterGateway gateway, ClusterName cluster, ClusterCommand command, boolean noTerminate) {
        var options = new CommandRequest.Options(isDryRun(), flag(Parameters.FORCE), noTerminate, agreed());
        return gateway.execute(cluster, new CommandRequest(command, options), attribution(), timeLeft);
    }

    /**
     * For a plan with harms that the cluster's decider cannot know.
     *
     * @throws Rejection if it has a harm to which the caller has not agreed
     */
    public void requireAgreed(Plan plan) {
        agreed().flatMap(plan::beyond).ifPresent(refusal -> {
            throw Rejection.of(refusal);
        });
    }

    private Optional<List<String>> agreed() {
        return header(Parameters.AGREED.name())
                .filter(_ -> !isDryRun())
                .map(ids -> Stream.of(ids.split(",", -1)).map(String::strip).toList());
    }

    /** The cluster that the path names, as it is now. Fails with a {@link Rejection} if it does not exist. */
    public CompletionStage<ClusterView> view(ClusterGateway gateway) {
        var cluster = cluster();
        return gateway.view(cluster).thenApply(view -> view.orElseThrow(() -> AsyncJournal.noSuchCluster(cluster)));
    }

    public Caller caller() {
        return login.caller();
    }

    /**
     * What the journal records about this call.
     *
     * @throws Rejection when the reason is invalid
     */
    public Attribution attribution() {
        var reason = parameter(Parameters.REASON).map(text -> {
            try {
                return TokenText.redacted(Attribution.checkedReason(text));
            } catch (IllegalArgumentException invalid) {
                throw invalidParameter(
                        Parameters.REASON.name(), SafeText.of(text), String.valueOf(invalid.getMessage()));
            }
        });
        return new Attribution(caller().name(), address(request), reason);
    }

    /**
     * The peer of the connection. Headers such as {@code X-Forwarded-For} are ignored, because the client controls
     * them.
     */
    public static Optional<String> address(HttpRequest request) {
        return request.getAttribute(AttributeKeys.remoteAddress)
                .flatMap(RemoteAddress::getAddress)
                .map(InetAddress::getHostAddress);
    }

    /**
     * The cluster that the path names.
     *
     * @throws Rejection if the name is invalid
     */
    public ClusterName cluster() {
        var value = captures.getOrDefault("name", "");
        try {
            return new ClusterName(value);
        } catch (IllegalArgumentException invalid) {
            throw invalidName("name", value, ClusterName.RULE_IN_WORDS);
        }
    }

    /**
     * The instance that the path names.
     *
     * @throws Rejection if the name is invalid, or belongs to another cluster
     */
    public InstanceId instance() {
        var cluster = cluster();
        var value = captures.getOrDefault("id", "");
        InstanceId id;
        try {
            id = InstanceId.parse(value);
        } catch (IllegalArgumentException invalid) {
            throw invalidName("id", value, "an instance name must be <cluster>-<seq>, such as pg-test-1");
        }
        if (!id.cluster().equals(cluster)) {
            var refusal = new Refusal.NoSuchInstance(cluster, id);
            throw Rejection.of(refusal);
        }
        return id;
    }

    private static Rejection invalidName(String variable, String value, String rule) {
        return new Rejection(
                Fault.INVALID_NAME,
                "'%s': %s".formatted(SafeText.of(value), rule),
                List.of(Violation.of(variable, value, rule)));
    }

    /**
     * Checks that the query has only the contract's parameters, and {@code reason} unless this is a GET.
     *
     * @throws Rejection when it has others
     */
    public Call checkParameters() {
        return checkOnlyParameters(contract.parameters().toArray(Parameter[]::new));
    }

    /** Like {@link #checkParameters}, for a subset of those parameters. */
    public Call checkOnlyParameters(Parameter... parameters) {
        var allowed = new ArrayList<String>();
        for (var parameter : parameters) {
            if (parameter.place() == Parameter.Place.QUERY) {
                allowed.add(parameter.name());
            }
        }
        if (!request.method().equals(HttpMethods.GET)) {
            allowed.add(Parameters.REASON.name());
        }
        for (var given : query()) {
            if (!allowed.contains(given.first())) {
                throw invalidParameter(
                        SafeText.of(given.first()),
                        given.second(),
                        allowed.isEmpty()
                                ? "this endpoint takes no query parameters"
                                : "the valid parameters are " + String.join(", ", allowed));
            }
        }
        return this;
    }

    public Optional<String> parameter(Parameter parameter) {
        return query().stream()
                .filter(pair -> pair.first().equals(parameter.name()))
                .map(pair -> pair.second())
                .findFirst();
    }

    /** The number in a parameter, within its limits; when it is not given, its default or else 0. */
    public long number(Parameter parameter) {
        long least = parameter.min().orElse(Long.MIN_VALUE);
        long most = parameter.max().orElse(Long.MAX_VALUE);
        return parameter(parameter)
                .map(value -> number(parameter.name(), value, least, most))
                .or(parameter::defaultValue)
                .orElse(0L);
    }

    /** The number in {@code value}, which was given as {@code name}. */
    public static long number(String name, String value, long least, long most) {
        try {
            var number = Long.parseLong(value);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException noNumber) {
            // Reported below, like a number that is out of range.
        }
        throw invalidParameter(name, value, "expected an integer from %d to %d".formatted(least, most));
    }

    public boolean flag(Parameter parameter) {
        return parameter(parameter)
                .map(value -> switch (value) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw invalidParameter(parameter.name(), value, "expected true or false");
                })
                .orElse(false);
    }

    public static Rejection invalidParameter(String name, String value, String rule) {
        return new Rejection(
                Fault.INVALID_PARAMETER,
                "%s='%s': %s".formatted(name, SafeText.of(value), rule),
                List.of(Violation.of(name, value, rule)));
    }

    public Optional<String> header(String name) {
        return request.getHeader(name).map(HttpHeader::value);
    }

    public String path() {
        return request.getUri().getPathString();
    }

    private List<akka.japi.Pair<String, String>> query() {
        try {
            return request.getUri().query().toList();
        } catch (IllegalUriException malformed) {
            throw new Rejection(Fault.MALFORMED_REQUEST, "cannot parse the query string");
        }
    }
}
