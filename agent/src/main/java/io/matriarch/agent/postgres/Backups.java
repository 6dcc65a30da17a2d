package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.internal.IntegrityWork;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.Restoration;
import java.util.Optional;
import java.util.function.Consumer;

/** The repository of a server's backups. Calls block; a look may be taken while a backup is. */
public interface Backups {

    /**
     * Sees what is in the repository, and whether WAL comes in.
     *
     * @param leads whether the server accepts writes: then the repository is made ready for it first
     */
    ArchiveReport look(ServerSettings settings, boolean leads);

    /**
     * Makes a data directory of another time beside the one in use, without touching that: a backup, and WAL up to the target. It ends on
     * a timeline of its own. A failure leaves nothing behind.
     */
    Outcome restore(
            ServerSettings settings, OperationId operation, Restoration restoration, Consumer<Progress> progress);

    /** Copies a running primary into the repository; what is too old by then is deleted from it. */
    Outcome take(ServerSettings settings, BackupType type, Consumer<Progress> progress);

    /** Makes this cluster the owner of its repositories, and takes a full backup that expires nothing. */
    Outcome takeOver(ServerSettings settings, Consumer<Progress> progress);

    /** Deletes what that restore has made beside the data directory, if anything. */
    void discard(OperationId restore);

    /** Checks, drills and branches, and the watch for damage; empty where there are none. */
    Optional<IntegrityWork> integrity();
}
