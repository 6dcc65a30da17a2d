package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What upgrades, backups and restores do to one host's data directory, and keep beside it. */
public interface OperationFiles {
    /** Begins a step with its renames; the result completes it. {@code source} has sent the primary's new files. */
    Supplier<StepResult> begin(UpgradeMessage.Order order, Optional<NodeAddress> source);

    /** Whether it can send the files that pg_upgrade has made. */
    boolean hasArchive();

    /** Whether an old data directory or an archive of an upgrade is still there. */
    boolean hasLeftovers();

    void backUp(Consumer<Outcome> done);

    /** Restores beside the server, to the end of the WAL that this host has now. */
    void restore(OperationId operation, Consumer<Outcome> done);

    /** Deletes what that restore has made; a {@code running} backup or restore fails. */
    void cancel(OperationId operation, boolean running);

    void failSteps(boolean on);

    boolean stepsFail();

    /** Empty without an intact data directory. */
    Optional<DataDirectory.Present> directory();

    /** Whether a rollback has set upgraded data aside. */
    boolean hasRolledBackData();
}
