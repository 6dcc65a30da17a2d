package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpResponse;
import com.google.common.hash.Hashing;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.persistence.journal.IdempotencyKeys;
import io.matriarch.persistence.journal.IdempotencyKeys.Attempt;
import io.matriarch.persistence.journal.IdempotencyKeys.Claim;
import io.matriarch.persistence.journal.IdempotencyKeys.Response;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.protocol.id.IdGenerator;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a request with an {@code Idempotency-Key} at most once, whichever orchestrators it is sent to.
 *
 * <p>The same key on the same path with the same body gets the same response again, errors and "outcome unknown" included; with another
 * body it is an error. A 503 means that nothing was done and a 500 is our own failure; neither is kept.
 */
final class IdempotentResponses {

    static final String HEADER = Parameters.IDEMPOTENCY_KEY.name();

    private static final Logger LOG = LoggerFactory.getLogger(IdempotentResponses.class);
    private static final Duration POLL = Duration.ofMillis(200);
    /** Polls for 115 s, during which the first request may still start its command. */
    private static final int POLLS = 575;

    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(1);
    private static final int WRITES = 60;

    private final IdempotencyKeys keys;
    private final InstantSource clock;
    private final IdGenerator ids;
    private final Pause pause;
    private final Executor blocking;

    IdempotentResponses(IdempotencyKeys keys, InstantSource clock, IdGenerator ids, Pause pause, Executor blocking) {
        this.keys = keys;
        this.clock = clock;
        this.ids = ids;
        this.pause = pause;
        this.blocking = blocking;
    }

    /**
     * The response to {@code call}: the one given before, or what {@code work} makes. Fails with a {@link Rejection} when the key is
     * invalid or belongs to another request, or when the first request with it has stored no response in time.
     *
     * @param work reports its errors as responses
     */
    CompletionStage<HttpResponse> once(Call call, Supplier<CompletionStage<HttpResponse>> work) {
        var given = call.header(HEADER);
        if (given.isEmpty()) {
            return work.get();
        }
        var attempt = new Attempt(
                keyOf(call, checked(given.get())), fingerprint(call), ids.next().value());
        return CompletableFuture.supplyAsync(() -> earlierResponse(attempt), blocking)
                .thenCompose(earlier -> earlier.map(IdempotentResponses::replay)
                        .orElseGet(() -> work.get().thenApplyAsync(response -> keep(attempt, response), blocking)));
    }

    /** Empty if {@code attempt} has claimed the key. Waits while another attempt runs. */
    private Optional<Response> earlierResponse(Attempt attempt) {
        for (var poll = 0; poll < POLLS; poll++) {
            var claim = claim(attempt);
            if (!claim.owner().fingerprint().equals(attempt.fingerprint())) {
                throw new Rejection(Fault.KEY_REUSED, "this Idempotency-Key was already used for a different request");
            }
            if (claim.owner().equals(attempt) || claim.response().isPresent()) {
                return claim.response();
            }
            if (!pause(POLL)) {
                break;
            }
        }
        throw new Rejection(
                Fault.TIMED_OUT,
                "an earlier request with this Idempotency-Key has not finished, or its server was lost;"
                        + " check the cluster's events to see whether the command was executed");
    }

    private Claim claim(Attempt attempt) {
        try {
            return keys.claim(attempt, clock.instant());
        } catch (JournalException failed) {
            // The commit may have succeeded without its acknowledgement.
            blocking.execute(() -> retry(() -> keys.release(attempt)));
            throw failed;
        }
    }

    private HttpResponse keep(Attempt attempt, HttpResponse response) {
        var status = response.status().intValue();
        Runnable write = status == Fault.NOT_READY.status() || status == Fault.INTERNAL.status()
                ? () -> keys.release(attempt)
                : () -> keys.complete(attempt, stored(response));
        try {
            write.run();
        } catch (JournalException failed) {
            blocking.execute(() -> retry(write));
        }
        return response;
    }

    /** Until it succeeds, a repeated request finds the key taken and no response. */
    private void retry(Runnable write) {
        for (var tries = 1; pause(BETWEEN_WRITES); tries++) {
            try {
                write.run();
                return;
            } catch (JournalException failed) {
                if (tries == WRITES) {
                    LOG.warn("{}; a repeated request will be told that the outcome is unknown", failed.getMessage());
                    return;
                }
            }
        }
    }

    /** Responses to commands are strict and have no headers of their own. */
    private static Response stored(HttpResponse response) {
        var entity = (HttpEntity.Strict) response.entity();
        return new Response(
                response.status().intValue(),
                entity.getContentType().toString(),
                entity.getData().toArray());
    }

    private static CompletionStage<HttpResponse> replay(Response stored) {
        var type = stored.contentType().equals(Responses.PROBLEM.toString())
                ? Responses.PROBLEM
                : ContentTypes.parse(stored.contentType());
        return CompletableFuture.completedStage(
                HttpResponse.create().withStatus(stored.status()).withEntity(type, stored.body()));
    }

    /** Returns false when interrupted. */
    private boolean pause(Duration duration) {
        try {
            pause.pause(duration);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Each named token has keys of its own. A key as sent has no space, so it cannot name those of another caller. */
    private static String keyOf(Call call, String key) {
        if (call.login().token().isEmpty()) {
            return key;
        }
        var token = call.login().token().get();
        return "%s %d %s".formatted(token.name(), token.created().toEpochMilli(), TokenText.hash(key));
    }

    private static String checked(String key) {
        if (key.isEmpty()
                || key.length() > Parameters.LONGEST_IDEMPOTENCY_KEY
                || !key.chars().allMatch(c -> c > ' ' && c < 127)) {
            throw Call.invalidParameter(
                    HEADER,
                    key,
                    "expected 1 to %d visible ASCII characters".formatted(Parameters.LONGEST_IDEMPOTENCY_KEY));
        }
        return key;
    }

    private static String fingerprint(Call call) {
        return Hashing.sha256()
                .newHasher()
                .putString("%s %s ".formatted(call.request().method().name(), call.path()), StandardCharsets.UTF_8)
                .putString(call.request().getUri().rawQueryString().orElse(""), StandardCharsets.UTF_8)
                .putByte((byte) 0)
                .putBytes(call.body().toArrayUnsafe())
                .hash()
                .toString();
    }
}
