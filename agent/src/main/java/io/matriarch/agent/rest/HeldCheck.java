package io.matriarch.agent.rest;

import com.sun.net.httpserver.Headers;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A check that fails on a server which HAProxy does not use tells it nothing. With {@code Prefer: wait=SECONDS} its answer is held until the
 * instance becomes the leader, or for that long. A check that begins while the server is up is never held, because it has to notice a lost host.
 */
final class HeldCheck {

    private static final Pattern WAIT = Pattern.compile("wait=(\\d{1,9})");

    /** {@code NOLB} gets no new sessions, but has to notice a lost host for those that it has. A count after it means that a check has failed. */
    private static final Pattern UNUSED = Pattern.compile("^DOWN|^NOLB;.* scur=0/");

    private static final long LONGEST_SECONDS = 10;

    private HeldCheck() {}

    static Answer answer(Headers request, LeaderChanges changes, Supplier<Answer> current) {
        var change = changes.next();
        var answer = current.get();
        var seconds = secondsToHold(request);
        if (answer.status() == Answer.OK || seconds.isEmpty()) {
            return answer;
        }
        try {
            var _ = change.await(seconds.get(), TimeUnit.SECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return current.get();
    }

    static Optional<Long> secondsToHold(Headers request) {
        return Optional.ofNullable(request.getFirst("X-Haproxy-Server-State"))
                .filter(UNUSED.asPredicate())
                .map(_ -> request.getFirst("Prefer"))
                .map(WAIT::matcher)
                .filter(Matcher::matches)
                .map(wait -> Math.min(Long.parseLong(wait.group(1)), LONGEST_SECONDS));
    }
}
