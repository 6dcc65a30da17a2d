package io.matriarch.agent;

import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.internal.deadman.Guardian;
import java.util.function.LongConsumer;

/** A watchdog that acknowledges at once while it runs, and kills nothing. */
final class FakeGuardian implements Guardian {

    volatile boolean there = true;
    private volatile Vigil told = new Vigil.Rest();
    private volatile LongConsumer acknowledged = _ -> {};

    @Override
    public Vigil begin(LongConsumer listener) {
        acknowledged = listener;
        return told;
    }

    @Override
    public void tell(Vigil vigil) {
        told = vigil;
        if (there && vigil instanceof Vigil.Guard(var until, var _)) {
            acknowledged.accept(until);
        }
    }

    @Override
    public void freezeUntil(long untilNanos) {}

    @Override
    public boolean isGuarding() {
        return there && told instanceof Vigil.Guard;
    }

    @Override
    public void close() {}
}
