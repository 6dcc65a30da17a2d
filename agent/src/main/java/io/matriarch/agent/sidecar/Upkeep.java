package io.matriarch.agent.sidecar;

import io.matriarch.protocol.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * What a keeper remembers of one sidecar, and what it does next. Pure; times are monotonic nanoseconds.
 *
 * @param taken the configuration that the running process has taken over
 * @param refused the last one that its own check did not accept, or that it could not take over
 * @param failures ends, refusals and silences since it was last well for a while
 * @param notBeforeNanos when the next try may be made
 * @param sinceNanos when the process was started
 * @param silences how many questions in a row were not answered; the last one that counts comes after {@link #LONGEST_SILENCE}
 * @param silentSinceNanos when the first of them timed out
 * @param trouble what is wrong, for people
 */
@Withers
record Upkeep(
        Optional<Sidecar> taken,
        Optional<Sidecar> refused,
        int failures,
        long notBeforeNanos,
        long sinceNanos,
        int silences,
        long silentSinceNanos,
        Optional<String> trouble)
        implements UpkeepBuilder.With {

    /** Between two steps while something is wrong or pending. */
    static final Duration RETRY = Duration.ofSeconds(1);

    static final Duration BETWEEN_PROBES = Duration.ofSeconds(3);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final int MOST_DOUBLINGS = 5;
    /** Having run for so long makes up for all failures before. */
    private static final Duration WELL = Duration.ofMinutes(1);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    private static final int MOST_SILENCES = 3;

    /** A restart ends every connection, and a process that is only slow recovers without one. */
    static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    /** What to do about a sidecar. */
    enum Move {
        NOTHING,
        START,
        /** Tell it the wanted orders. */
        TELL,
        /** Let it take over the wanted configuration without a restart. */
        RELOAD,
        /** Stop it; it is started again when that is due. */
        STOP
    }

    static Upkeep begun(long nowNanos) {
        return new Upkeep(Optional.empty(), Optional.empty(), 0, nowNanos, nowNanos, 0, nowNanos, Optional.empty());
    }

    /** The next thing to do, given what is wanted and whether its process lives. */
    Move next(Optional<Sidecar> wanted, boolean alive, long nowNanos) {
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
            return taken.equals(wanted) ? Move.NOTHING : Move.TELL;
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
    boolean isProbeDue(long sinceProbeNanos) {
        return silences > 0 || trouble.isPresent() || sinceProbeNanos >= BETWEEN_PROBES.toNanos();
    }

    /** Whether only a probe, an exit or another wish can lead to a move. */
    boolean isSettled(Optional<Sidecar> wanted) {
        return taken.equals(wanted) && silences == 0 && trouble.isEmpty();
    }

    /** The latest moment at which probes were due. It is the same for all sidecars, so they wake the agent once. */
    static long probeTime(long nowNanos) {
        return nowNanos - Math.floorMod(nowNanos, BETWEEN_PROBES.toNanos());
    }

    /** It runs with this configuration: started just now, or found so. */
    Upkeep running(Sidecar sidecar, long nowNanos) {
        return with().taken(Optional.of(sidecar)).refused(Optional.empty()).sinceNanos(nowNanos).silences(0).build();
    }

    /** It has taken over another configuration, or other orders. */
    Upkeep following(Sidecar sidecar) {
        return with().taken(Optional.of(sidecar))
                .refused(Optional.empty())
                .trouble(Optional.empty())
                .build();
    }

    /** Its own check does not accept this configuration; one that runs goes on with the former. */
    Upkeep refusing(Sidecar sidecar, String why, long nowNanos) {
        return without(sidecar, "%s rejects its configuration: %s".formatted(sidecar, why), nowNanos);
    }

    /** It was to take over this configuration, and goes on with the former: it may lack a port that somebody else has. */
    Upkeep staying(Sidecar sidecar, String why, long nowNanos) {
        return without(sidecar, "%s keeps its previous configuration: %s".formatted(sidecar, why), nowNanos);
    }

    private Upkeep without(Sidecar sidecar, String what, long nowNanos) {
        return with().refused(Optional.of(sidecar)).failures(failures + 1).notBeforeNanos(nowNanos + pauseNanos()).trouble(Optional.of(what)).build();
    }

    /** That is reported until the next process answers. */
    Upkeep troubled(String why) {
        return withTrouble(Optional.of(why));
    }

    /** It could not be started, or has ended by itself. */
    Upkeep failed(String why, long nowNanos) {
        return new Upkeep(
                Optional.empty(),
                refused,
                failures + 1,
                nowNanos + pauseNanos(),
                sinceNanos,
                0,
                silentSinceNanos,
                Optional.of(why));
    }

    /** It was stopped, for it shall not run or run otherwise; or for its silence, which is a failure like an end. */
    Upkeep stopped(long nowNanos) {
        return silences >= MOST_SILENCES
                ? failed(trouble.orElse("no response"), nowNanos)
                : with().taken(Optional.empty()).silences(0).build();
    }

    /** It has answered a question, or has nobody to ask; what it refused matters only while that is wanted. */
    Upkeep well(Optional<Sidecar> wanted, long nowNanos) {
        var refusal =
                refused.filter(sidecar -> wanted.filter(sidecar::isConfiguredAs).isPresent());
        var forgiven = refusal.isEmpty() && nowNanos - sinceNanos > WELL.toNanos();
        return with().refused(refusal).failures(forgiven ? 0 : failures).silences(0).trouble(refusal.isPresent() ? trouble : Optional.empty()).build();
    }

    /** It has not answered. Once is no trouble yet: one that has just been started may not listen so soon. */
    Upkeep silent(Sidecar sidecar, long nowNanos) {
        var since = silences == 0 ? nowNanos : silentSinceNanos;
        return with().silences(Math.min(
                        silences + 1, nowNanos - since < LONGEST_SILENCE.toNanos() ? MOST_SILENCES - 1 : MOST_SILENCES))
                .silentSinceNanos(since)
                .trouble(silences == 0 ? trouble : Optional.of(sidecar + " does not respond"))
                .build();
    }

    /** Its port is closed. A process that is slow to start would be no faster after a restart. */
    Upkeep notListening(Sidecar sidecar, long nowNanos) {
        return nowNanos - sinceNanos < START_TIMEOUT.toNanos() ? this : silent(sidecar, nowNanos);
    }

    private long pauseNanos() {
        return FIRST_PAUSE.toNanos() << Math.min(failures, MOST_DOUBLINGS);
    }
}
