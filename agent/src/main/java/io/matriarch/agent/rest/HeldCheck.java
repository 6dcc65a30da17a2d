package io.matriarch.agent.rest;

import com.sun.net.httpserver.Headers;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A check that fails on a server which HAProxy already has down tells it nothing. With {@code Prefer: wait=SECONDS} its answer is held until the
 * instance becomes the leader, or for that long. A check of a server that is up is never held, because it has to notice a lost host.
 */
final class HeldCheck {

    private static final Pattern WAIT = Pattern.compile("wait=(\\d{1,9})");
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

    private static Optional<Long> secondsToHold(Headers request) {
        return Optional.ofNullable(request.getFirst("X-Haproxy-Server-State"))
                .filter(state -> state.startsWith("DOWN"))
                .map(_ -> request.getFirst("Prefer"))
                .map(WAIT::matcher)
                .filter(Matcher::matches)
                .map(wait -> Math.min(Long.parseLong(wait.group(1)), LONGEST_SECONDS));
    }
}
