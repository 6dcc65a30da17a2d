package io.matriarch.orchestrator.route;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * One method and path of the API, with its handler and the permission that it requires.
 *
 * <p>Unless a route says otherwise, a GET requires a viewer and any other method an admin. A token for some clusters
 * only may use the routes below {@code /v1/clusters/{name}} of those clusters, and no other route that is not {@link
 * #checkingScope}. The OpenAPI document says the same in {@code x-role} and {@code x-scope}.
 *
 * @param template a path in which a segment such as {@code {name}} matches any value
 * @param largestBody in bytes
 * @param role the minimum role; empty if no token is required
 * @param secretResponse whether the response must not be stored for an {@code Idempotency-Key}
 */
@Withers
public record Route(
        HttpMethod method,
        String template,
        long largestBody,
        Handler handler,
        Optional<ApiRole> role,
        Scope scope,
        boolean secretResponse,
        Contract contract)
        implements RouteBuilder.With {

    /** For bodies that are not an inventory. */
    public static final long SMALL_BODY = 64L << 10;

    /** Answers one call; may throw, or fail with, a {@link Rejection}. */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<HttpResponse> handle(Call call);
    }

    /** How the route treats a token that is limited to some clusters. */
    public enum Scope {
        /** Allowed if the path names one of its clusters. */
        CLUSTER,
        /** Allowed; the handler leaves out or refuses other clusters. */
        FILTERED,
        /** Denied. */
        ALL_CLUSTERS
    }

    /** With the default role and scope. */
    public Route(HttpMethod method, String template, long largestBody, Handler handler) {
        this(
                method,
                template,
                largestBody,
                handler,
                Optional.of(method.equals(HttpMethods.GET) ? ApiRole.VIEWER : ApiRole.ADMIN),
                template.startsWith("/v1/clusters/{name}") ? Scope.CLUSTER : Scope.ALL_CLUSTERS,
                false,
                Contract.NONE);
    }

    public static Route get(String template, Handler handler) {
        return new Route(HttpMethods.GET, template, SMALL_BODY, handler);
    }

    public static Route post(String template, Handler handler) {
        return new Route(HttpMethods.POST, template, SMALL_BODY, handler);
    }

    public static Route delete(String template, Handler handler) {
        return new Route(HttpMethods.DELETE, template, SMALL_BODY, handler);
    }

    public Route requiring(ApiRole least) {
        return withRole(Optional.of(least));
    }

    /** Allows every client. The handler must not rely on {@link Call#caller}. */
    public Route withoutToken() {
        return with().role(Optional.empty()).scope(Scope.FILTERED).build();
    }

    /** The handler shows and changes only what {@code Caller.mayAccess} allows. */
    public Route checkingScope() {
        return withScope(Scope.FILTERED);
    }

    public Route withSecretResponse() {
        return withSecretResponse(true);
    }

    /** Whether calls of this route change something. */
    public boolean isWrite() {
        return !method.equals(HttpMethods.GET);
    }

    /** Whether it waits until the clusters are recovered. A cluster that does not recover must not delay a revocation. */
    public boolean needsClusters() {
        return template.startsWith("/v1/clusters")
                || template.equals("/v1/schedules")
                || template.equals("/v1/branches")
                || template.equals("/v1/sites")
                || template.equals("/v1/hosts")
                || (isWrite() && !template.startsWith("/v1/tokens"));
    }

    /** The values of the template's variables in {@code path}; empty if the path does not match. */
    public Optional<SortedMap<String, String>> match(List<String> path) {
        var pattern = segments();
        if (pattern.size() != path.size()) {
            return Optional.empty();
        }
        var captures = new TreeMap<String, String>();
        for (var i = 0; i < pattern.size(); i++) {
            var expected = pattern.get(i);
            if (expected.startsWith("{")) {
                captures.put(expected.substring(1, expected.length() - 1), path.get(i));
            } else if (!expected.equals(path.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(captures);
    }

    private List<String> segments() {
        return List.of(template.substring(1).split("/"));
    }
}
