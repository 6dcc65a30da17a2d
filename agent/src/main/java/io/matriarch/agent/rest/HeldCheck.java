package io.matriarch.agent.rest;

import com.sun.net.httpserver.Headers;
import io.matriarch.core.service.ServiceMembers;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * With {@code Prefer: wait=SECONDS}, an answer that tells HAProxy nothing new is held until the instance's role changes, or for that long.
 * A held check notices a lost host late, so that of a server which is up is held only while its service is {@link ServiceUse idle}.
 */
final class HeldCheck {

    private static final Pattern WAIT = Pattern.compile("wait=(\\d{1,9})");

    /** {@code NOLB} gets no new sessions, but has to notice a lost host for those that it has. A count after it means that a check has failed. */
    private static final Pattern UNUSED = Pattern.compile("^DOWN|^NOLB;.* scur=0/");

    /** The checks whose answer changes only with what {@link RoleChanges} compares. */
    private static final List<String> OF_ROLES = Stream.concat(
                    ServiceMembers.PRIMARY_CHECKS.stream(),
                    Stream.of(
                            ServiceMembers.POOLED_PRIMARY_CHECK,
                            "/replica",
                            "/read-only",
                            ServiceMembers.POOLED + "/replica",
                            ServiceMembers.POOLED + "/read-only"))
            .toList();

    private static final long LONGEST_SECONDS = 10;

    private final RoleChanges changes;
    private final ServiceUse use;

    HeldCheck(RoleChanges changes, ServiceUse use) {
        this.changes = changes;
        this.use = use;
    }

    /** @param target the request's path and query */
    Answer answer(String target, Headers request, Supplier<Answer> current) {
        var change = changes.next();
        var answer = current.get();
        var seconds = secondsToHold(target, request, answer.status() == Answer.OK);
        if (seconds.isEmpty()) {
            return answer;
        }
        try {
            var _ = change.await(seconds.get(), TimeUnit.SECONDS);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return current.get();
    }

    Optional<Long> secondsToHold(String target, Headers request, boolean passes) {
        if (!OF_ROLES.contains(target)) {
            return Optional.empty();
        }
        // The HAProxy of an older agent sends no state, and may have sessions.
        var state = Objects.requireNonNullElse(request.getFirst("X-Haproxy-Server-State"), "");
        // The count leaves out the sessions of workers from before a reload.
        var oldWorkers = request.getFirst("X-Old-Workers");
        var hasNoSession = state.contains(" scur=0/0;") && "none".equals(oldWorkers);
        var isIdle = use.isIdleAfter(target, !hasNoSession);
        var mayWait = passes
                ? isIdle && state.startsWith("UP;")
                : UNUSED.matcher(state).find();
        return Optional.ofNullable(request.getFirst("Prefer"))
                .filter(_ -> mayWait && !"maybe".equals(oldWorkers))
                .map(WAIT::matcher)
                .filter(Matcher::matches)
                .map(wait -> Math.min(Long.parseLong(wait.group(1)), LONGEST_SECONDS));
    }
}
