package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.server.Signal;
import io.matriarch.agent.postgres.internal.slot.ConsumerHold;
import io.matriarch.agent.postgres.internal.slot.SlotWatch;
import java.io.IOException;

/** A {@link ManagedServer} as the {@link SlotWatch} sees it. */
record WatchedServer(ManagedServer server, UserSlots slots) implements SlotWatch.Server {

    @Override
    public ServerSettings settings() {
        return server.settings;
    }

    @Override
    public boolean isRunning() {
        return server.activity == null && server.postmaster.running().isPresent();
    }

    @Override
    public boolean mayChangeSlots() {
        return !server.handsOff;
    }

    @Override
    public boolean isCopy(String slot) {
        return slots.isCopy(slot);
    }

    @Override
    public boolean hold(ConsumerHold hold) throws IOException {
        if (server.installation.holdConsumers(hold, server.waiting)) {
            server.postmaster.signal(Signal.HUP);
        }
        return server.installation.holdsConsumers();
    }
}
