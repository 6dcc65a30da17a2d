package io.matriarch.orchestrator.http;

import akka.Done;
import akka.http.javadsl.model.HttpRequest;
import akka.stream.Materializer;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.util.ByteString;
import io.matriarch.orchestrator.access.Quota;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Route;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Receives request bodies, within the limit of each route and the server's {@link Limits}. */
final class RequestBodies {

    private static final Duration RECEIVE_WITHIN = Duration.ofSeconds(30);

    private static final long DISCARD_AT_MOST = 64L << 20;
    private static final Duration DISCARD_FOR = Duration.ofSeconds(5);
    private static final Duration DISCARD_UNTIL_SILENT_FOR = Duration.ofMillis(500);

    private final Quota large = new Quota(Limits.LARGE_BODIES_BYTES, Limits.LARGE_BODIES_BYTES);
    private final Materializer materializer;

    RequestBodies(Materializer materializer) {
        this.materializer = materializer;
    }

    /**
     * Memory for the body, to be released when the request is answered.
     *
     * @throws Rejection when the body is too large, or there are too many
     */
    Quota.Share reserve(HttpRequest request, Route route) {
        var bytes = request.entity().getContentLengthOption().orElse(route.largestBody());
        if (bytes > route.largestBody()) {
            throw tooLarge(route);
        }
        if (bytes <= Route.SMALL_BODY) {
            return () -> {};
        }
        return large.take("", bytes, 0)
                .orElseThrow(() -> new Rejection(
                        Fault.TOO_MANY,
                        "other large requests are being processed; together they may have %d MiB"
                                .formatted(Limits.LARGE_BODIES_BYTES >> 20)));
    }

    /** Fails with a {@link Rejection} when it is late, too large or not JSON by its type. */
    CompletionStage<ByteString> receive(HttpRequest request, Route route) {
        return request.entity()
                .toStrict(RECEIVE_WITHIN.toMillis(), route.largestBody(), materializer)
                .exceptionally(failure -> {
                    throw Router.unwrapped(failure) instanceof TimeoutException
                            ? new Rejection(Fault.MALFORMED_REQUEST, "the request body was not received within 30 s")
                            : tooLarge(route);
                })
                .thenApply(entity -> {
                    if (!entity.getData().isEmpty()
                            && !entity.getContentType().mediaType().toString().equals("application/json")) {
                        throw new Rejection(
                                Fault.UNSUPPORTED_MEDIA_TYPE, "send the body as Content-Type: application/json");
                    }
                    return entity.getData();
                });
    }

    /**
     * Completes when a refusal may be sent. A response before the end of the body closes the connection, and a client that is still sending
     * may not see it. So the body is discarded first, as long as it keeps coming.
     */
    CompletionStage<Done> discard(HttpRequest request) {
        var entity = request.entity();
        if (entity.isKnownEmpty()
                || entity.getContentLengthOption().orElse(0) > DISCARD_AT_MOST
                || request.getHeader("Expect").isPresent()) {
            return CompletableFuture.completedStage(Done.getInstance());
        }
        var whileItComes = Flow.<ByteString>create()
                .idleTimeout(DISCARD_UNTIL_SILENT_FOR)
                .limitWeighted(DISCARD_AT_MOST, bytes -> (long) bytes.size())
                .takeWithin(DISCARD_FOR)
                .toMat(Sink.ignore(), Keep.right());
        // On a branch, because cancelling the body itself would close the connection before the response.
        return entity.withoutSizeLimit()
                .getDataBytes()
                .wireTapMat(whileItComes, Keep.right())
                .to(Sink.ignore())
                .run(materializer)
                .exceptionally(_ -> Done.getInstance());
    }

    private static Rejection tooLarge(Route route) {
        return new Rejection(
                Fault.TOO_LARGE, "the request body exceeds the limit of %d bytes".formatted(route.largestBody()));
    }
}
