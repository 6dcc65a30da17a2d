package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.protocol.id.Lsn;
import java.util.Optional;

/** The result of a {@link ServerWork} or of a kill. */
public sealed interface WorkResult {

    /** Of any work that has only an outcome. */
    record Plain(Outcome outcome) implements WorkResult {}

    /**
     * Of {@link ServerWork.Adopt}: whether a server runs.
     *
     * @param async whether its configuration is known to have no synchronous set of quorum mode
     */
    record Adopted(boolean running, boolean async) implements WorkResult {
        public Adopted(boolean running) {
            this(running, false);
        }
    }

    /** Of {@link ServerWork.Inspect}. */
    record Inspected(DataDirectory directory) implements WorkResult {}

    /** Of {@link ServerWork.CheckFit}. */
    record Fitted(Fit fit) implements WorkResult {}

    /** Of {@link ServerWork.Count}. */
    record Counted(Outcome outcome, Optional<Lsn> barrier) implements WorkResult {}

    /** Of {@link ServerWork.FindEndOfWal}. */
    record EndOfWal(Optional<Lsn> position) implements WorkResult {}

    /** Of {@link ServerWork.AwaitReplay}. */
    record Replayed(WalStorage.Replay replay) implements WorkResult {}

    /** Of {@link ServerWork.RepairWal} and {@link ServerWork.VerifyWal}. */
    record WalChecked(WalStorage.Check check) implements WorkResult {}

    /** Of {@link ServerWork.AssessDiscard}. */
    record Assessed(WalStorage.Discard discard) implements WorkResult {}
}
