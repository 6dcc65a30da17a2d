package io.matriarch.agent.server;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.slot.ConsumerHold;
import io.matriarch.agent.slot.SlotWatch;
import io.matriarch.agent.slot.UserSlots;
import io.matriarch.agent.system.Signal;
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
