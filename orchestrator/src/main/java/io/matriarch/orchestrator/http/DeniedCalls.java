package io.matriarch.orchestrator.http;

import akka.http.javadsl.model.HttpRequest;
import io.matriarch.orchestrator.access.FailedLogins;
import io.matriarch.orchestrator.access.TokenText;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.access.Caller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs denied requests. Headers, the query and the body are never logged, since they may hold a token. */
final class DeniedCalls {

    private static final Logger LOG = LoggerFactory.getLogger(DeniedCalls.class);

    private final FailedLogins failedLogins;

    DeniedCalls(FailedLogins failedLogins) {
        this.failedLogins = failedLogins;
    }

    /** For a request that failed authentication. Returns the rejection to send. */
    Rejection withoutCaller(HttpRequest request, Rejection rejection) {
        if (rejection.fault().equals(Fault.NOT_READY)) {
            return rejection;
        }
        var verdict = failedLogins.count(address(request));
        if (!verdict.overLimit()) {
            if (verdict.unlogged() > 0) {
                LOG.warn("{} denied requests were not logged", verdict.unlogged());
            }
            log(request, "", rejection);
            return rejection;
        }
        if (verdict.unlogged() == 1) {
            LOG.warn("too many failed logins, the last from {}; more are counted and not logged", address(request));
        }
        if (rejection.fault().status() != Fault.UNAUTHORIZED.status()
                || request.getHeader("Authorization").isEmpty()) {
            return rejection;
        }
        return new Rejection(
                        Fault.TOO_MANY_LOGINS,
                        "%s; there were more than %d failed logins in a minute"
                                .formatted(rejection.detail(), FailedLogins.MAX_PER_ADDRESS))
                .withHeader("Retry-After", Long.toString(verdict.retryAfter().toSeconds() + 1));
    }

    void logDenied(HttpRequest request, Caller caller, Rejection rejection) {
        if (rejection.fault().equals(Fault.FORBIDDEN) || rejection.fault().equals(Fault.TOO_MANY)) {
            log(request, " by " + caller.name(), rejection);
        }
    }

    private static void log(HttpRequest request, String by, Rejection rejection) {
        LOG.warn(
                "denied {} {}{} from {}: {} {}",
                request.method().name(),
                SafeText.of(TokenText.redacted(request.getUri().getPathString())),
                by,
                address(request),
                rejection.fault().status(),
                TokenText.redacted(rejection.detail()));
    }

    private static String address(HttpRequest request) {
        return Call.address(request).orElse("an unknown address");
    }
}
