package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import io.matriarch.orchestrator.access.Quota;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Login;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.protocol.access.ApiRole;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responses of unknown length, such as event streams and backups: only so many at once, and only while their token is valid. */
final class Streams {

    private static final Logger LOG = LoggerFactory.getLogger(Streams.class);
    private static final Duration CHECK_EVERY = Duration.ofSeconds(1);

    /** Akka never starts the body of a response to HEAD, or to a client that has left. */
    private static final Duration START_WITHIN = Duration.ofSeconds(5);

    private final Quota quota = new Quota(Limits.STREAMS, Limits.STREAMS_PER_TOKEN);
    private final Authenticator authenticator;
    private final Materializer materializer;

    Streams(Authenticator authenticator, Materializer materializer) {
        this.authenticator = authenticator;
        this.materializer = materializer;
    }

    /** @throws Rejection when {@code response} is a stream and there are too many */
    HttpResponse limited(Login login, HttpResponse response) {
        var entity = response.entity();
        if (!entity.isChunked()) {
            return response;
        }
        var reserved = login.caller().role() == ApiRole.VIEWER ? Limits.STREAMS_NOT_FOR_VIEWERS : 0;
        var share = quota.take(login.caller().name(), 1, reserved)
                .orElseThrow(() -> new Rejection(
                        Fault.TOO_MANY,
                        "too many open streams; the limits are %d for a token and %d in all"
                                .formatted(Limits.STREAMS_PER_TOKEN, Limits.STREAMS - reserved)));
        var neverStarted = materializer
                .system()
                .scheduler()
                .scheduleOnce(START_WITHIN, share::release, materializer.executionContext());
        var end = KillSwitches.shared("stream");
        var endless = entity.getContentType().mediaType().equals(MediaTypes.TEXT_EVENT_STREAM);
        var bytes = entity.getDataBytes().via(end.flow()).watchTermination((_, done) -> {
            neverStarted.cancel();
            if (login.token().isPresent()) {
                var checks = materializer
                        .system()
                        .scheduler()
                        .scheduleWithFixedDelay(
                                CHECK_EVERY,
                                CHECK_EVERY,
                                () -> check(login, end, endless),
                                materializer.executionContext());
                done.whenComplete((_, _) -> checks.cancel());
            }
            return done.whenComplete((_, _) -> share.release());
        });
        return response.withEntity(HttpEntities.createChunked(entity.getContentType(), bytes));
    }

    /** A download is aborted, because the client would mistake a regular end for a complete file. */
    private void check(Login login, SharedKillSwitch end, boolean endless) {
        authenticator.recheck(login).exceptionally(failure -> {
            var why = Router.unwrapped(failure).getMessage();
            LOG.warn("ending a stream of {}: {}", login.caller().name(), why);
            if (endless) {
                end.shutdown();
            } else {
                end.abort(new IOException(why));
            }
            return login;
        });
    }
}
