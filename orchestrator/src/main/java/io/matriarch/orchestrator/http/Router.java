package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.model.headers.TimeoutAccess;
import akka.stream.Materializer;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.access.FailedLogins;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Login;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.sharding.ClusterUnavailableException;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.persistence.journal.JournalException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches a request to its route, and turns every failure into a problem document without a stack trace. The caller,
 * its permission and the limits are checked before any of the body is buffered.
 */
final class Router {

    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /** Less than the request timeout of {@link HttpApi}. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(115);

    private final List<Route> routes;
    private final Authenticator authenticator;
    private final IdempotentResponses answers;
    private final BooleanSupplier ready;
    private final RequestBodies bodies;
    private final Streams streams;
    private final DeniedCalls denied = new DeniedCalls(new FailedLogins(Ticker.system()));
    private final Map<Object, CompletableFuture<HttpResponse>> running = new ConcurrentHashMap<>();

    Router(
            List<Route> routes,
            Authenticator authenticator,
            IdempotentResponses answers,
            BooleanSupplier ready,
            Materializer materializer) {
        this.routes = List.copyOf(routes);
        this.authenticator = authenticator;
        this.answers = answers;
        this.ready = ready;
        this.bodies = new RequestBodies(materializer);
        this.streams = new Streams(authenticator, materializer);
    }

    CompletionStage<HttpResponse> handle(HttpRequest request, Connections.Connection connection) {
        var ticker = Ticker.system();
        var arrived = ticker.nanos();
        Supplier<Duration> timeLeft = () -> COMMAND_TIMEOUT.minusNanos(ticker.nanos() - arrived);
        // Akka's own answer is a 503, which in this API means that nothing was done.
        request.getHeader(TimeoutAccess.class)
                .ifPresent(
                        header -> header.timeoutAccess().updateHandler(late -> problem(late, new TimeoutException())));
        var found = find(request);
        var open = found.filter(it -> it.route().role().isEmpty()).isPresent();
        var admitted = authenticator.authenticate(request, open);
        // Registered first, because the command can begin on this thread.
        var ticket = new Object();
        var answered = new CompletableFuture<HttpResponse>();
        running.put(ticket, answered);
        var response = admitted.handle((login, failure) -> {
                    if (failure != null) {
                        return refuse(request, withoutCaller(request, failure)).thenApply(Router::closing);
                    }
                    return open
                            ? dispatch(request, found, login, timeLeft).thenApply(Router::closing)
                            : onConnection(request, found, login, connection, timeLeft);
                })
                .thenCompose(stage -> stage)
                .exceptionally(failure -> problem(request, unwrapped(failure)))
                .thenApply(Router::withStatusHeaders);
        return response.whenComplete((answer, _) -> {
            running.remove(ticket);
            answered.complete(answer);
        });
    }

    private Throwable withoutCaller(HttpRequest request, Throwable failure) {
        return unwrapped(failure) instanceof Rejection rejection ? denied.withoutCaller(request, rejection) : failure;
    }

    private CompletionStage<HttpResponse> onConnection(
            HttpRequest request,
            Optional<Found> found,
            Login login,
            Connections.Connection connection,
            Supplier<Duration> timeLeft) {
        try {
            connection.admit(login.caller());
        } catch (Rejection tooMany) {
            return refuse(request, logged(request, login, tooMany)).thenApply(Router::closing);
        }
        return dispatch(request, found, login, timeLeft);
    }

    private CompletionStage<HttpResponse> dispatch(
            HttpRequest request, Optional<Found> match, Login login, Supplier<Duration> timeLeft) {
        try {
            var found = match.orElseThrow(() -> noRoute(request));
            var route = found.route();
            Permissions.require(login.caller(), route, found.captures());
            if (route.needsClusters()) {
                requireReady();
            }
            var memory = bodies.reserve(request, route);
            return bodies.receive(request, route)
                    .thenApply(body -> new Call(request, route.contract(), found.captures(), body, login, timeLeft))
                    .thenCompose(call -> route.isWrite() && !route.secretResponse()
                            ? answers.once(call, () -> respond(route, call))
                            : respond(route, call))
                    .exceptionally(failure -> problem(request, unwrapped(failure)))
                    .whenComplete((_, _) -> memory.release());
        } catch (Rejection rejection) {
            return refuse(request, logged(request, login, rejection));
        }
    }

    private CompletionStage<HttpResponse> respond(Route route, Call call) {
        return CompletableFuture.completedStage(call)
                .thenCompose(route.handler()::handle)
                .thenApply(response -> streams.limited(call.login(), response))
                .exceptionally(failure -> problem(call.request(), logged(call.request(), call.login(), failure)));
    }

    /** For a request whose body has not been read. */
    private CompletionStage<HttpResponse> refuse(HttpRequest request, Throwable failure) {
        return bodies.discard(request).thenApply(_ -> problem(request, unwrapped(failure)));
    }

    private Throwable logged(HttpRequest request, Login login, Throwable failure) {
        var cause = unwrapped(failure);
        if (cause instanceof Rejection rejection) {
            denied.logDenied(request, login.caller(), rejection);
        }
        return cause;
    }

    /** Only an authenticated caller may keep its connection open. */
    private static HttpResponse closing(HttpResponse response) {
        return response.addHeader(Connection.create("close"));
    }

    /** Completes when the requests that are being handled now have their responses. */
    CompletionStage<Void> whenIdle() {
        return CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new));
    }

    private Optional<Found> find(HttpRequest request) {
        var path = segments(request);
        return routes.stream()
                .filter(route -> route.method().equals(request.method()))
                .flatMap(route -> route.match(path).map(captures -> new Found(route, captures)).stream())
                .findFirst();
    }

    private Rejection noRoute(HttpRequest request) {
        var path = segments(request);
        var allowed = new TreeSet<String>();
        routes.stream()
                .filter(route -> route.match(path).isPresent())
                .forEach(route -> allowed.add(route.method().name()));
        return allowed.isEmpty()
                ? new Rejection(Fault.NO_SUCH_RESOURCE, "unknown path; see /v1/openapi.json")
                : Rejection.ofMethod(request.method().name(), allowed);
    }

    private static List<String> segments(HttpRequest request) {
        var path = new ArrayList<String>();
        request.getUri().pathSegments().forEach(path::add);
        return path;
    }

    private void requireReady() {
        if (!ready.getAsBoolean()) {
            throw new Rejection(
                    Fault.NOT_READY,
                    "cluster state is being recovered from the journal, or the journal is unreachable");
        }
    }

    private static HttpResponse problem(HttpRequest request, Throwable failure) {
        var path = SafeText.of(TokenText.redacted(request.getUri().getPathString()));
        return switch (failure) {
            case Rejection r ->
                r.addHeadersTo(Responses.problem(
                        r.fault().at(path, r.detail(), r.violations()).withCondition(r.condition())));
            case ClusterUnavailableException unsent ->
                Responses.problem(Fault.NOT_READY.at(path, String.valueOf(unsent.getMessage()), List.of()));
            case JournalException journal
            when journal.isConnectionFailure() -> {
                LOG.warn("{} {}: {}", request.method().name(), path, journal.getMessage());
                yield Responses.problem(Fault.NOT_READY.at(path, "the journal is unreachable", List.of()));
            }
            case TimeoutException late ->
                Responses.problem(Fault.TIMED_OUT.at(
                        path,
                        "timed out waiting for the cluster; check its events to see whether the command was executed",
                        List.of()));
            default -> {
                LOG.error("{} {} failed", request.method().name(), path, failure);
                yield Responses.problem(Fault.INTERNAL.at(path, "see the server log", List.of()));
            }
        };
    }

    static Throwable unwrapped(Throwable failure) {
        var cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? unwrapped(cause) : failure;
    }

    private static HttpResponse withStatusHeaders(HttpResponse response) {
        return switch (response.status().intValue()) {
            case 401 -> Responses.with(response, "WWW-Authenticate", "Bearer realm=\"matriarch\"");
            case 429, 503 ->
                response.getHeader("Retry-After").isPresent() ? response : Responses.with(response, "Retry-After", "1");
            default -> response;
        };
    }

    private record Found(Route route, SortedMap<String, String> captures) {}
}
