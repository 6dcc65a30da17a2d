package io.matriarch.agent.rules;

import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/** What the agent knows of the WAL in its data directory, in the parts of the three classes that use it. */
@Withers
record StorageView(WalIntegrity wal, Optional<ReplayGate> gate, Rebuilding rebuild, DiscardPublication publishing)
        implements StorageViewBuilder.With {

    static final StorageView NONE =
            new StorageView(WalIntegrity.UNCHECKED, Optional.empty(), Rebuilding.NONE, DiscardPublication.NONE);

    StorageView with(ReplayGate next) {
        return withGate(Optional.of(next));
    }

    StorageView afterStartOrStop() {
        return NONE.withWal(wal.outdated());
    }

    StorageView reassigned() {
        return NONE.withWal(wal);
    }
}
