package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.request.RequestLimits;
import io.matriarch.orchestrator.request.TokenRequest;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.CallerBody;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.orchestrator.wire.TokenBody;
import io.matriarch.persistence.token.StoredToken;
import io.matriarch.persistence.token.TokenStore;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Named tokens. Only an admin of all clusters manages them, so no token can create one that allows more than itself. */
public final class TokenResource {

    private static final Parameter TOKEN =
            Parameter.path("token", String.class, "The token's name.").suchAs("alice");

    private static final Logger LOG = LoggerFactory.getLogger(TokenResource.class);
    private static final Duration DEFAULT_LIFETIME = Duration.ofSeconds(RequestLimits.DEFAULT_TOKEN_SECONDS);
    private static final Duration MAX_LIFETIME = Duration.ofSeconds(RequestLimits.LONGEST_TOKEN_SECONDS);

    /** Every request with a named token reads them all. */
    private static final int MAX_ACTIVE = 1_000;

    private final TokenStore store;
    private final InstantSource clock;
    private final RandomGenerator secure;
    private final Executor blocking;

    public TokenResource(TokenStore store, InstantSource clock, RandomGenerator secure, Executor blocking) {
        this.store = store;
        this.clock = clock;
        this.secure = secure;
        this.blocking = blocking;
    }

    /** @param all every route of the server, for the list of what a caller may do */
    public List<Route> routes(Supplier<List<Route>> all, boolean tokenRequired) {
        return List.of(
                Route.get("/v1/whoami", call -> whoami(call.checkParameters(), all.get(), tokenRequired))
                        .checkingScope()
                        .withContract(Contract.of("Get the caller's name, role and permitted operations.")
                                .returning(CallerBody.class, "The caller.")
                                .withoutTimeout()),
                Route.get("/v1/tokens", this::list)
                        .requiring(ApiRole.ADMIN)
                        .withContract(Contract.of("List the named tokens.")
                                .returning(Reply.list(TokenBody.class, "By name, without the tokens themselves."))
                                .withoutTimeout()),
                Route.post("/v1/tokens", call -> create(call, tokenRequired))
                        .withSecretResponse()
                        .withContract(Contract.of("Create a token.")
                                .withDescription(
                                        "Only its hash is stored, so the response cannot be repeated, and `Idempotency-Key` is ignored.")
                                .reading(
                                        TokenRequest.class,
                                        "{\"name\":\"alice\",\"role\":\"operator\",\"clusters\":[\"pg-test\"]}")
                                .returning(Reply.json(201, TokenBody.class, "Created."))
                                .failingWith(Fault.TOKEN_EXISTS)
                                .withoutTimeout()),
                Route.delete("/v1/tokens/{token}", this::revoke)
                        .withContract(Contract.of("Revoke a token.")
                                .taking(TOKEN)
                                .returning(TokenBody.class, "Revoked, now or earlier.")));
    }

    private static CompletionStage<HttpResponse> whoami(Call call, List<Route> routes, boolean tokenRequired) {
        var operations = routes.stream()
                .filter(route -> Permissions.allowsForSomeCluster(call.caller(), route))
                .map(route -> route.method().name() + " " + route.template())
                .toList();
        var expires = call.login().token().map(StoredToken::expires);
        return CompletableFuture.completedStage(
                Responses.json(200, CallerBody.of(call.caller(), expires, tokenRequired, operations)));
    }

    private CompletionStage<HttpResponse> list(Call call) {
        call.checkParameters();
        return CompletableFuture.supplyAsync(store::list, blocking)
                .thenApply(tokens -> Responses.json(
                        200,
                        tokens.stream().map(token -> TokenBody.of(token, now())).toList()));
    }

    private CompletionStage<HttpResponse> create(Call call, boolean tokenRequired) {
        var request = Bodies.read(call.checkParameters(), TokenRequest.class);
        var by = call.attribution();
        var text = TokenText.generate(secure);
        var now = now();
        var token = new StoredToken(
                caller(request),
                TokenText.hash(text.value()),
                now,
                by.caller(),
                now.plus(lifetime(request)),
                Optional.empty());
        var warning = Optional.of("this server also accepts requests without a token, as from an admin;"
                        + " set matriarch.http.token-file to require one")
                .filter(_ -> !tokenRequired);
        return CompletableFuture.runAsync(() -> store(token, by), blocking)
                .thenApply(_ -> Responses.with(
                        Responses.json(
                                201,
                                TokenBody.of(token, now)
                                        .withToken(Optional.of(text.value()))
                                        .withWarning(warning)),
                        "Cache-Control",
                        "no-store"));
    }

    private void store(StoredToken token, Attribution by) {
        var active = store.list().stream()
                .filter(other -> other.state(token.created()) == StoredToken.State.ACTIVE)
                .count();
        if (active >= MAX_ACTIVE) {
            throw new Rejection(
                    Fault.TOO_MANY_TOKENS,
                    "there are %d active tokens, which is the limit; revoke one".formatted(active));
        }
        if (!store.create(token, by)) {
            throw new Rejection(
                    Fault.TOKEN_EXISTS,
                    "token %s exists and is active; revoke it first, or choose another name".formatted(token.name()));
        }
        LOG.info(
                "token {} created with the role {}, {}",
                token.name(),
                token.caller().role().word(),
                by.sentence());
    }

    private static Caller caller(TokenRequest request) {
        var name = request.name();
        if (!TokenText.isName(name)) {
            throw Bodies.invalid(
                    "/name", "'%s': %s".formatted(SafeText.of(TokenText.redacted(name)), TokenText.NAME_RULE));
        }
        ApiRole role;
        try {
            role = request.role().map(ApiRole::parse).orElse(ApiRole.VIEWER);
        } catch (IllegalArgumentException unknown) {
            throw Bodies.invalid("/role", String.valueOf(unknown.getMessage()));
        }
        if (request.clusters().filter(List::isEmpty).isPresent()) {
            throw Bodies.invalid("/clusters", "expected at least one cluster; leave the field out for all clusters");
        }
        try {
            return new Caller(
                    name,
                    role,
                    request.clusters().orElse(List.of()).stream()
                            .map(cluster -> new ClusterName(cluster == null ? "" : cluster))
                            .toList());
        } catch (IllegalArgumentException invalid) {
            throw Bodies.invalid("/clusters", ClusterName.RULE_IN_WORDS);
        }
    }

    private static Duration lifetime(TokenRequest request) {
        var seconds = request.expiresInSeconds().orElse(DEFAULT_LIFETIME.toSeconds());
        if (seconds < 1 || seconds > MAX_LIFETIME.toSeconds()) {
            throw Bodies.invalid(
                    "/expiresInSeconds",
                    "a token must expire after 1 second to %d days".formatted(MAX_LIFETIME.toDays()));
        }
        return Duration.ofSeconds(seconds);
    }

    private CompletionStage<HttpResponse> revoke(Call call) {
        Bodies.read(call.checkParameters(), NoBody.class);
        var name = call.captures().getOrDefault("token", "");
        if (!TokenText.isName(name)) {
            throw new Rejection(Fault.INVALID_NAME, TokenText.NAME_RULE);
        }
        var by = call.attribution();
        return CompletableFuture.supplyAsync(() -> store.revoke(name, now(), by), blocking)
                .thenApply(found -> {
                    var token = found.orElseThrow(() -> new Rejection(
                            Fault.NO_SUCH_TOKEN, "there is no token %s; see matriarch token list".formatted(name)));
                    LOG.info("token {} revoked {}", name, by.sentence());
                    return Responses.json(200, TokenBody.of(token, now()));
                });
    }

    /** As precise as the store. */
    private Instant now() {
        return clock.instant().truncatedTo(ChronoUnit.MILLIS);
    }
}
