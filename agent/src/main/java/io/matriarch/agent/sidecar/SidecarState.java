package io.matriarch.agent.sidecar;

import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of one sidecar, and the rule for its next move. Pure; times are monotonic nanoseconds.
 *
 * @param taken the configuration that the running process has loaded
 * @param refused the last configuration that its check has rejected, or that it could not load
 * @param failures exits, rejections and silences since it was last stable
 * @param notBeforeNanos when the next try may be made
 * @param sinceNanos when the process was started
 * @param silences how many probes in a row got no answer; the last one that counts comes after {@link #LONGEST_SILENCE}
 * @param silentSinceNanos when the first of them timed out
 * @param problem the message of its health condition
 */
@Withers
public record SidecarState(
        Optional<Sidecar> taken,
        Optional<Sidecar> refused,
        int failures,
        long notBeforeNanos,
        long sinceNanos,
        int silences,
        long silentSinceNanos,
        Optional<String> problem)
        implements SidecarStateBuilder.With {

    /** Between two steps while something is wrong or pending. */
    public static final Duration RETRY = Duration.ofSeconds(1);

    public static final Duration BETWEEN_PROBES = Duration.ofSeconds(3);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final int MOST_DOUBLINGS = 5;
    /** After so much uptime earlier failures no longer count. */
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final int MOST_SILENCES = 3;

    /** A restart ends every connection, and a process that is only slow recovers without one. */
    public static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    /** What to do about a sidecar. */
    public enum Move {
        NOTHING,
        START,
        /** Send the wanted orders. */
        SEND_ORDERS,
        /** Load the wanted configuration without a restart. */
        RELOAD,
        /** Stop it; it is started again when that is due. */
        STOP
    }

    public static SidecarState begun(long nowNanos) {
        return new SidecarState(
                Optional.empty(), Optional.empty(), 0, nowNanos, nowNanos, 0, nowNanos, Optional.empty());
    }

    /** The next thing to do, given what is wanted and whether its process lives. */
    public Move next(Optional<Sidecar> wanted, boolean alive, long nowNanos) {
        if (wanted.isEmpty()) {
            return alive ? Move.STOP : Move.NOTHING;
        }
        var due = nowNanos - notBeforeNanos >= 0;
        if (!alive) {
            return due && !wanted.get().orders().contains(Sidecar.HOLD) ? Move.START : Move.NOTHING;
        }
        if (silences >= MOST_SILENCES) {
            return Move.STOP;
        }
        if (taken.filter(wanted.get()::isConfiguredAs).isPresent()) {
            return taken.equals(wanted) ? Move.NOTHING : Move.SEND_ORDERS;
        }
        if (refused.filter(wanted.get()::isConfiguredAs).isPresent() && !due) {
            return Move.NOTHING;
        }
        return taken.map(former -> former.canBecome(wanted.get()))
                        .orElse(wanted.get().reloads())
                ? Move.RELOAD
                : Move.STOP;
    }

    /** In every round while something is wrong. */
    public boolean isProbeDue(long sinceProbeNanos) {
        return silences > 0 || problem.isPresent() || sinceProbeNanos >= BETWEEN_PROBES.toNanos();
    }

    /** Whether only a probe, an exit or a new desired state can lead to a move. */
    public boolean isSettled(Optional<Sidecar> wanted) {
        return taken.equals(wanted) && silences == 0 && problem.isEmpty();
    }

    /** The latest moment at which probes were due. It is the same for all sidecars, so they wake the agent once. */
    public static long probeTime(long nowNanos) {
        return nowNanos - Math.floorMod(nowNanos, BETWEEN_PROBES.toNanos());
    }

    /** It runs with this configuration, after a start or an adoption. */
    public SidecarState running(Sidecar sidecar, long nowNanos) {
        return with().taken(Optional.of(sidecar))
                .refused(Optional.empty())
                .sinceNanos(nowNanos)
                .silences(0)
                .build();
    }

    /** It has loaded another configuration, or got other orders. */
    public SidecarState reloaded(Sidecar sidecar) {
        return with().taken(Optional.of(sidecar))
                .refused(Optional.empty())
                .problem(Optional.empty())
                .build();
    }

    /** Its check has rejected this configuration; a running process keeps the previous one. */
    public SidecarState refusing(Sidecar sidecar, String why, long nowNanos) {
        return without(sidecar, "%s rejects its configuration: %s".formatted(sidecar, why), nowNanos);
    }

    /** The reload has failed, for example because a port is in use, and it keeps the previous configuration. */
    public SidecarState notReloaded(Sidecar sidecar, String why, long nowNanos) {
        return without(sidecar, "%s keeps its previous configuration: %s".formatted(sidecar, why), nowNanos);
    }

    private SidecarState without(Sidecar sidecar, String what, long nowNanos) {
        return with().refused(Optional.of(sidecar))
                .failures(failures + 1)
                .notBeforeNanos(nowNanos + pauseNanos())
                .problem(Optional.of(what))
                .build();
    }

    /** That is reported until the next process answers. */
    public SidecarState reporting(String why) {
        return withProblem(Optional.of(why));
    }

    /** It could not be started, or has exited. */
    public SidecarState failed(String why, long nowNanos) {
        return new SidecarState(
                Optional.empty(),
                refused,
                failures + 1,
                nowNanos + pauseNanos(),
                sinceNanos,
                0,
                silentSinceNanos,
                Optional.of(why));
    }

    /** It was stopped. A stop for its silence counts as a failure. */
    public SidecarState stopped(long nowNanos) {
        return silences >= MOST_SILENCES
                ? failed(problem.orElse("no response"), nowNanos)
                : with().taken(Optional.empty()).silences(0).build();
    }

    /** It has answered a probe, or has none. A rejected configuration is reported only while it is still wanted. */
    public SidecarState healthy(Optional<Sidecar> wanted, long nowNanos) {
        var refusal =
                refused.filter(sidecar -> wanted.filter(sidecar::isConfiguredAs).isPresent());
        var forgiven = refusal.isEmpty() && nowNanos - sinceNanos > STABLE_AFTER.toNanos();
        return with().refused(refusal)
                .failures(forgiven ? 0 : failures)
                .silences(0)
                .problem(refusal.isPresent() ? problem : Optional.empty())
                .build();
    }

    /** It has not answered. The first time is not reported, because a new process may not listen yet. */
    public SidecarState silent(Sidecar sidecar, long nowNanos) {
        var since = silences == 0 ? nowNanos : silentSinceNanos;
        return with().silences(Math.min(
                        silences + 1, nowNanos - since < LONGEST_SILENCE.toNanos() ? MOST_SILENCES - 1 : MOST_SILENCES))
                .silentSinceNanos(since)
                .problem(silences == 0 ? problem : Optional.of(sidecar + " does not respond"))
                .build();
    }

    /** Its port is closed. A process that is slow to start would be no faster after a restart. */
    public SidecarState notListening(Sidecar sidecar, long nowNanos) {
        return nowNanos - sinceNanos < START_TIMEOUT.toNanos() ? this : silent(sidecar, nowNanos);
    }

    private long pauseNanos() {
        return FIRST_PAUSE.toNanos() << Math.min(failures, MOST_DOUBLINGS);
    }
}
