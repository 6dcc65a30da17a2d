package io.matriarch.agent.rules;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.watchdog.WatchdogClient;
import java.util.function.LongConsumer;

/** A watchdog that acknowledges at once while it runs, and kills nothing. */
public final class FakeWatchdog implements WatchdogClient {

    public volatile boolean there = true;
    private volatile WatchdogDeadline told = new WatchdogDeadline.Disarmed();
    private volatile LongConsumer acknowledged = _ -> {};

    @Override
    public WatchdogDeadline begin(LongConsumer listener) {
        acknowledged = listener;
        return told;
    }

    @Override
    public void update(WatchdogDeadline watchdogDeadline) {
        told = watchdogDeadline;
        if (there && watchdogDeadline instanceof WatchdogDeadline.Armed(var until, var _)) {
            acknowledged.accept(until);
        }
    }

    @Override
    public void freezeUntil(long untilNanos) {}

    @Override
    public boolean isGuarding() {
        return there && told instanceof WatchdogDeadline.Armed;
    }

    @Override
    public void close() {}
}
