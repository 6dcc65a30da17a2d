package io.matriarch.agent.deadman;

/** What the watchdog process does to the server (ADR 61). {@code watchdog.c} follows the same rule. */
public enum WatchdogRule {
    LET_RUN,
    FREEZE,
    KILL;

    /** The agent kills first, because it knows the reason. */
    public static final long AGENT_GOES_FIRST_NANOS = 50_000_000;

    /** @param continued whether the server was frozen, and another program has sent it SIGCONT */
    public static WatchdogRule at(long nowNanos, WatchdogDeadline watchdogDeadline, boolean continued) {
        if (!(watchdogDeadline instanceof WatchdogDeadline.Armed guard) || !watchdogDeadline.hasPassed(nowNanos)) {
            return LET_RUN;
        }
        return continued || isTimeToKill(guard, nowNanos) ? KILL : FREEZE;
    }

    /** Whether a server that may run by its deadline is kept frozen (ADR 67). That freeze ends by itself, and never in a kill. */
    public static boolean isFrozenEarly(long nowNanos, long frozenUntilNanos) {
        return nowNanos - frozenUntilNanos < 0;
    }

    private static boolean isTimeToKill(WatchdogDeadline.Armed guard, long nowNanos) {
        return nowNanos - guard.untilNanos() - guard.freezeNanos() >= AGENT_GOES_FIRST_NANOS;
    }
}
