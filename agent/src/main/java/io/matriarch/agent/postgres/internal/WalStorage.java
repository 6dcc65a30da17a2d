package io.matriarch.agent.postgres.internal;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.internal.DiscardedWal;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.WalDamage;
import java.util.List;
import java.util.Optional;

/** Checks and repairs of one server's WAL (docs/storage.md). Calls block; {@link #verify} may run beside other calls. */
public interface WalStorage {

    /** Of a server whose files cannot be examined. */
    WalStorage UNCHECKED = new WalStorage() {
        @Override
        public Replay awaitReplay(Lsn target) {
            return new Replay(Optional.of(target), false);
        }

        @Override
        public Check repair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) {
            return new Check.Intact();
        }

        @Override
        public Check verify(List<Upstream> members) {
            return new Check.Intact();
        }

        @Override
        public Discard assess(Upstream upstream, Optional<RecordedHistory> history) {
            return new Discard.Known(Optional.empty(), Optional.empty());
        }
    };

    /** Removes what blocks a standby's replay, and waits a fraction of a second for it to reach {@code target}. */
    Replay awaitReplay(Lsn target);

    /**
     * Examines the WAL at which a running standby's replay has stopped, and copies what is unreadable from one of {@code members}.
     *
     * @param replayed absent while it accepts no connections
     * @param target absent for all that it has received
     */
    Check repair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members);

    /** Whether a stopped primary would recover all that it wrote, and all that the reachable {@code members} have received from it. */
    Check verify(List<Upstream> members);

    /** What a stopped server would lose if it were rewound to or cloned from {@code upstream}. */
    Discard assess(Upstream upstream, Optional<RecordedHistory> history);

    /**
     * @param position absent if the server did not answer
     * @param waitsForWal whether the startup process finds no next record
     */
    record Replay(Optional<Lsn> position, boolean waitsForWal) {}

    /** What was found in the WAL. */
    sealed interface Check {
        /** Recovery can go on. */
        record Intact() implements Check {}

        /** The target lies inside the record that follows {@code end}. No commit in that record was acknowledged. */
        record EndsInRecord(Lsn end) implements Check {}

        record Damaged(WalDamage damage) implements Check {}
    }

    /** What a rewind or clone would discard. */
    sealed interface Discard {
        /** @param unreadable why there may be more than {@code wal} */
        record Known(Optional<DiscardedWal> wal, Optional<String> unreadable) implements Discard {}

        /** The upstream cannot be compared with now. */
        record Unknown(String why) implements Discard {}
    }
}
