package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import java.util.Optional;
import java.util.function.Consumer;

/** The repository of a server's backups. Calls block; {@link #inspect} may run during a backup. */
public interface Backups {

    /**
     * Reports the contents of the repository, and whether WAL is archived.
     *
     * @param leads whether the server accepts writes; if so, its stanza is created or upgraded first
     */
    ArchiveReport inspect(ServerSettings settings, boolean leads);

    /**
     * Restores a backup and replays WAL up to the target, in a directory beside the one in use. The result has a new
     * timeline. A failure leaves nothing behind.
     */
    Outcome restore(
            ServerSettings settings, OperationId operation, RestoreSpec restoration, Consumer<Progress> progress);

    /** Backs up a running primary, and then expires old backups. */
    Outcome take(ServerSettings settings, BackupType type, Consumer<Progress> progress);

    /** Makes this cluster the owner of its repositories, and takes a full backup that expires nothing. */
    Outcome takeOver(ServerSettings settings, Consumer<Progress> progress);

    /** Deletes what that restore has made beside the data directory, if anything. */
    void discard(OperationId restore);

    /** Checks, drills and branches, and the watch for damage; empty where there are none. */
    Optional<IntegrityWork> integrity();
}
