package io.matriarch.agent.slot;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Slots and polls for tests. */
final class Polls {

    private Polls() {}

    static SlotPoll.Slot slot(
            String name, String database, long position, long sent, Optional<SlotPoll.Session> session) {
        return new SlotPoll.Slot(
                name,
                database,
                false,
                new Lsn(position),
                0,
                Optional.empty(),
                0,
                Optional.empty(),
                false,
                false,
                sent,
                session);
    }

    static SlotPoll primary(long millis, long end, SlotPoll.Slot... slots) {
        return new SlotPoll(
                Instant.ofEpochMilli(millis), Optional.of(new Timeline(3)), new Lsn(end), false, List.of(slots));
    }
}
