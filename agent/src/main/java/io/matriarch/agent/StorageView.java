package io.matriarch.agent;

import java.util.Optional;

/** What the agent knows of the WAL in its data directory, in the parts of the three classes that use it. */
record StorageView(WalIntegrity wal, Optional<ReplayGate> gate, Rebuilding rebuild, Publishing publishing) {

    static final StorageView NONE =
            new StorageView(WalIntegrity.UNCHECKED, Optional.empty(), Rebuilding.NONE, Publishing.NONE);

    StorageView with(WalIntegrity next) {
        return new StorageView(next, gate, rebuild, publishing);
    }

    StorageView with(ReplayGate next) {
        return new StorageView(wal, Optional.of(next), rebuild, publishing);
    }

    StorageView with(Rebuilding next) {
        return new StorageView(wal, gate, next, publishing);
    }

    StorageView with(Publishing next) {
        return new StorageView(wal, gate, rebuild, next);
    }

    StorageView afterStartOrStop() {
        return NONE.with(wal.outdated());
    }

    StorageView reassigned() {
        return NONE.with(wal);
    }
}
