package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.access.TokenVerifier;
import io.matriarch.orchestrator.access.TokenVerifier.Lookup;
import io.matriarch.orchestrator.access.TokenVerifier.Use;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Login;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Authenticates requests.
 *
 * <p>A server on loopback without a token trusts local users, but not the web pages in their browsers. So it refuses
 * cross-origin requests, and a Host header with a foreign name (DNS rebinding).
 */
final class Authenticator {

    private static final String SCHEME = "bearer ";

    private final HttpSettings settings;
    private final TokenVerifier tokens;
    private final InstantSource clock;
    private final Executor blocking;

    Authenticator(HttpSettings settings, TokenVerifier tokens, InstantSource clock, Executor blocking) {
        this.settings = settings;
        this.tokens = tokens;
        this.clock = clock;
        this.blocking = blocking;
    }

    /**
     * Returns the caller, or fails with a {@link Rejection}. Checking the configured token does not read the journal.
     *
     * @param open whether the route requires no token; a token is then ignored
     */
    CompletionStage<Login> authenticate(HttpRequest request, boolean open) {
        return CompletableFuture.completedStage(request).thenCompose(_ -> {
            requireSameOrigin(request);
            return open ? CompletableFuture.completedStage(Login.ANONYMOUS) : login(request);
        });
    }

    /** Fails with a {@link Rejection} once the token of a running stream is not valid. */
    CompletionStage<Login> recheck(Login login) {
        return login.token()
                .map(token -> named(token.hash(), Use.STREAM))
                .orElseGet(() -> CompletableFuture.completedStage(login));
    }

    private void requireSameOrigin(HttpRequest request) {
        var host = request.getUri().getHost().address();
        if (settings.token().isEmpty() && !isLocalName(host)) {
            throw new Rejection(
                    Fault.MISDIRECTED,
                    "Host header '%s' is not a loopback name of this server".formatted(SafeText.of(host)));
        }
        if (isCrossOrigin(request)) {
            throw new Rejection(Fault.FOREIGN_ORIGIN, "cross-origin requests from web pages are not allowed");
        }
    }

    /** A named token has its own name and role also where no token is required, and is denied there too when it is not valid. */
    private CompletionStage<Login> login(HttpRequest request) {
        var given = bearer(request);
        if (settings.token().filter(token -> isEqual(given, token)).isPresent()) {
            return CompletableFuture.completedStage(Login.CONFIGURED);
        }
        if (TokenText.isWellFormed(given)) {
            return named(TokenText.hash(given), request.method().equals(HttpMethods.GET) ? Use.READ : Use.CHANGE);
        }
        if (settings.token().isEmpty() && !TokenText.hasPrefix(given)) {
            return CompletableFuture.completedStage(Login.ANONYMOUS);
        }
        throw given.isEmpty()
                ? new Rejection(Fault.UNAUTHORIZED, "send the token as Authorization: Bearer")
                : unknownToken();
    }

    private CompletionStage<Login> named(String hash, Use use) {
        return CompletableFuture.supplyAsync(
                () -> switch (tokens.find(hash, use)) {
                    case Lookup.Found(var token) -> active(token);
                    case Lookup.NoSuchToken _ -> throw unknownToken();
                    case Lookup.Unavailable _ ->
                        throw new Rejection(Fault.NOT_READY, "the token cannot be checked: the journal is unreachable");
                },
                blocking);
    }

    private Login active(StoredToken token) {
        return switch (token.state(clock.instant())) {
            case ACTIVE -> new Login(token.caller(), Optional.of(token));
            case EXPIRED ->
                throw new Rejection(
                        Fault.TOKEN_EXPIRED, "token %s expired at %s".formatted(token.name(), token.expires()));
            case REVOKED -> throw new Rejection(Fault.TOKEN_REVOKED, "token %s was revoked".formatted(token.name()));
        };
    }

    private static Rejection unknownToken() {
        return new Rejection(Fault.UNAUTHORIZED, "the token is unknown");
    }

    private boolean isLocalName(String host) {
        var bare = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        return bare.isEmpty() || HttpSettings.isLoopback(bare) || bare.equalsIgnoreCase(settings.host());
    }

    private static boolean isCrossOrigin(HttpRequest request) {
        var origin = value(request, "Origin");
        var uri = request.getUri();
        var own = origin.map(o -> o.toLowerCase(Locale.ROOT))
                .filter(o -> o.endsWith(
                        "://" + value(request, "Host").orElse(authority(uri)).toLowerCase(Locale.ROOT)))
                .isPresent();
        return origin.isPresent() && !own;
    }

    private static String authority(akka.http.javadsl.model.Uri uri) {
        return uri.getHost().address() + ":" + uri.port();
    }

    /** Empty when there is none. */
    private static String bearer(HttpRequest request) {
        return value(request, "Authorization")
                .filter(header -> header.toLowerCase(Locale.ROOT).startsWith(SCHEME))
                .map(header -> header.substring(SCHEME.length()).strip())
                .orElse("");
    }

    private static boolean isEqual(String given, Secret token) {
        return MessageDigest.isEqual(
                given.getBytes(StandardCharsets.UTF_8), token.value().getBytes(StandardCharsets.UTF_8));
    }

    private static Optional<String> value(HttpRequest request, String header) {
        return request.getHeader(header).map(akka.http.javadsl.model.HttpHeader::value);
    }
}
