package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.CatalogObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One PostgreSQL server and its data directory. Calls block and are made from virtual threads. {@link #kill}, {@link
 * #observe} and {@link #drift} may run beside any other call. So may {@link #compareWith}, {@link #checkpoint} and {@link
 * #discardReplaced}, one of them at a time: a promotion must not wait for an unreachable primary or a slow deletion.
 * All other calls are made one at a time.
 */
public interface PostgresServer extends AutoCloseable {

    /** Describes the data directory. It reads pg_control and starts nothing. */
    DataDirectory inspect();

    /** Runs initdb and writes the configuration files. With {@code pg_pitr} it restores that backup instead. */
    Outcome initialize(Consumer<Progress> progress);

    /**
     * Clones {@code source}, which is {@code leader} or one of its standbys, into a new directory, and swaps that in
     * only when it is complete. The previous directory is kept beside it until {@link #discardReplaced}.
     */
    Outcome cloneFrom(Upstream source, Upstream leader, Consumer<Progress> progress);

    /** Clones the primary itself. */
    default Outcome cloneFrom(Upstream leader, Consumer<Progress> progress) {
        return cloneFrom(leader, leader, progress);
    }

    /** Deletes what {@link #cloneFrom} has replaced; called only once the replacement streams. */
    void discardReplaced();

    /**
     * Rewinds a stopped former primary with pg_rewind so that it can follow {@code leader}. The WAL from the point of
     * divergence on is quarantined first.
     */
    Outcome rewindTo(Upstream leader);

    /**
     * Compares the timeline history of this stopped or running server with that of {@code leader}, to tell whether it
     * can stream.
     */
    Fit compareWith(Upstream leader);

    /** Starts as primary. Returns once the process runs; {@link #observe} tells when it accepts connections. */
    Outcome startPrimary();

    /** Starts as a standby of {@code leader}. */
    Outcome startStandby(Upstream leader);

    /**
     * Starts a stopped standby without an upstream (empty primary_conninfo), and returns once the process runs. Next
     * comes {@link #follow}, or {@link #promote}: removing standby.signal instead would start it without a new
     * timeline.
     */
    Outcome startDetached();

    /** A standby streams from {@code leader} from now on, without a restart. */
    Outcome follow(Upstream leader);

    /** Disconnects a running standby from its upstream. Once this is done, it receives and acknowledges no more WAL. */
    Outcome detach();

    /**
     * Makes commits wait for these standbys, under their application names of this epoch; on a stopped server from the
     * next start on. It is done once every new process has the setting, and on a running primary once WAL was written
     * after all existing processes were signaled.
     *
     * @param first whether commits may have waited for no standby until now; then only a checkpoint proves that they
     *     wait
     */
    Counted setSynchronousStandbys(Epoch epoch, StandbySet standbys, boolean first);

    /**
     * Promotes by the promote file and SIGUSR1 and waits until writes are accepted. pg_control shows the new timeline with the next
     * {@link #checkpoint} only, and a rewind of the others needs that.
     */
    Outcome promote(Duration timeout);

    /** The same, onto a timeline whose number is {@code least} or higher. */
    Outcome promote(Duration timeout, Timeline least);

    /**
     * A fast shutdown, after which no process is left. When {@code timeout} expires it becomes an immediate shutdown,
     * and then a kill. A standby that receives no WAL does not delay it.
     *
     * @param successor the standby that takes over; only this one has to receive all WAL, and the server is then killed
     */
    Outcome stop(Duration timeout, Optional<InstanceId> successor);

    /** The same without a successor. */
    default Outcome stop(Duration timeout) {
        return stop(timeout, Optional.empty());
    }

    /** Fences the server: kills every process of this data directory, and returns when none is left. */
    Outcome kill();

    /** Whether no process of this data directory can run before it gets SIGCONT. */
    boolean isFrozen();

    /**
     * @param endsFile whether a cluster with an archive also switches to a new WAL segment, so that the last one is
     *     archived
     */
    Outcome checkpoint(boolean endsFile);

    /** The same without switching the WAL segment. */
    default Outcome checkpoint() {
        return checkpoint(false);
    }

    /**
     * A heartbeat write: commits a WAL record that leaves no row, and waits only for the local disk. It blocks as long
     * as PostgreSQL does. TimedOut means no answer for a long time, or an unreachable server.
     */
    Outcome commit();

    /**
     * The same as a synchronous commit. It is done only if synchronous_standby_names lists these standbys with this
     * epoch, and enough of them have acknowledged.
     */
    Outcome commit(Epoch epoch, StandbySet standbys);

    /**
     * A health check by processes and SQL that takes at most {@code timeout}. A server that does not answer is
     * reported as UNKNOWN, not as stopped.
     */
    PostgresReport observe(Duration timeout);

    /** Adopts a running server of this data directory, as after a restart of the agent. False if none runs. */
    boolean adopt();

    /** Whether its configuration is known to have no synchronous set of quorum mode. Commits may still be held for {@code pg_rpo}. */
    boolean isAsync();

    /** While this is on, {@link #observe} corrects nothing that it finds. */
    void handsOff(boolean on);

    /**
     * The listener is called from any thread when the postmaster exits for any reason: before the next one starts, or
     * not at all.
     */
    void onExit(Runnable listener);

    /** The process whose death has ended the server, according to its log. */
    Optional<String> exitCause();

    /** The end of the last valid WAL record on disk of a stopped server; empty when it cannot be told. */
    Optional<Lsn> endOfWal();

    /**
     * Creates physical slots for the members, and drops those of former members. A standby's slots retain no WAL until
     * they are used. A primary also repairs Matriarch's own roles. It changes users' roles and databases only right
     * after initdb, or under an {@link #order}.
     */
    Outcome converge();

    /** Gives a primary the order that its next {@link #converge} carries out. Does not block. */
    void order(ToAgent.ChangeCatalog order);

    /** The slots of these consumers may be dropped. Returns at once. */
    void order(ToAgent.StopConsumers order);

    /** The agent's present assignment. Returns at once. */
    void assigned(Assignment assignment);

    /** Describes the clients' oldest transactions at the last health check. */
    List<String> longTransactions();

    /**
     * How a primary's roles and databases differ from the declaration, with the OIDs of those of {@code drops} that
     * exist. It changes nothing.
     */
    DriftReport drift(Duration timeout, List<CatalogObject> drops);

    /**
     * Replaces a stopped server's data directory by what {@link Backups#restore} has built for this operation. The
     * previous directory stays until an operator deletes it. Repeating the call does no harm.
     */
    Outcome takeRestored(OperationId restore);

    /** Deletes the data directory of a stopped server. */
    Outcome deleteData();

    /** Applies new settings, members or passwords: rewrites the configuration files and reloads a running server. */
    Outcome reconfigure(ServerSettings settings);

    @Override
    void close();

    /**
     * Where to stream, clone and rewind from.
     *
     * @param epoch the epoch of the application names in its synchronous_standby_names; absent if it has had no
     *     synchronous standbys in this epoch
     * @param onlyAsPrimary whether to stream only while it is a primary. An unreachable standby keeps connecting to its
     *     last primary. That server may since follow another one, on a different fork with the same timeline ID, and
     *     PostgreSQL would overwrite the standby's WAL with that fork's
     * @param catchUp what the standby has to do before it can stream
     */
    record Upstream(
            String instance,
            NodeAddress address,
            int port,
            Optional<Epoch> epoch,
            boolean onlyAsPrimary,
            CatchUp catchUp) {

        /** An upstream without synchronous standbys. */
        public Upstream(String instance, NodeAddress address, int port) {
            this(instance, address, port, Optional.empty());
        }

        /** An upstream that may also be a standby. */
        public Upstream(String instance, NodeAddress address, int port, Optional<Epoch> epoch) {
            this(instance, address, port, epoch, false, CatchUp.NONE);
        }

        /** Whether both have the same address and port. */
        public boolean isAt(Upstream other) {
            return address.equals(other.address) && port == other.port;
        }

        /** The same, streamed from only while it is a primary. */
        public Upstream asPrimary() {
            return new Upstream(instance, address, port, epoch, true, catchUp);
        }

        /** The same, for a standby that has to do that first. */
        public Upstream after(CatchUp first) {
            return new Upstream(instance, address, port, epoch, onlyAsPrimary, first);
        }
    }

    /** What a standby has to do before it can stream. */
    enum CatchUp {
        NONE,
        /** Fetch WAL with {@code restore_command}, until the configuration is next written. */
        RESTORE_FROM_ARCHIVE,
        /** Resume a paused replay, and terminate the sessions that block it. */
        UNBLOCK_REPLAY
    }

    /**
     * The result of {@link #setSynchronousStandbys}.
     *
     * @param barrier the end of WAL on a running primary; a standby that has flushed this much acknowledges under the
     *     new setting
     */
    record Counted(Outcome outcome, Optional<Lsn> barrier) {}

    /** What the data directory contains. */
    sealed interface DataDirectory {
        /** Nothing, or an empty directory. */
        record Absent() implements DataDirectory {}

        /** An incomplete or damaged data directory. It is never deleted, only moved aside. */
        record Unusable(String why) implements DataDirectory {}

        /**
         * A complete data directory.
         *
         * @param timeline on which its WAL ends
         * @param checkpointTimeline that of its last checkpoint, which lags for a while after a promotion; pg_rewind of
         *     PostgreSQL 15 uses this one
         * @param standby whether it starts as a standby (standby.signal)
         * @param cleanlyShutDown by pg_control
         * @param checkpoint the last checkpoint's redo position
         * @param restoredBy the last restore that its data come from
         */
        record Present(
                SystemIdentifier system,
                Timeline timeline,
                Timeline checkpointTimeline,
                boolean standby,
                boolean cleanlyShutDown,
                Lsn checkpoint,
                int version,
                Optional<OperationId> restoredBy)
                implements DataDirectory {}
    }

    /** The progress of a long task. */
    record Progress(long doneBytes, Optional<Long> totalBytes, Optional<RecoveryProgress> recovered) {

        /** For any task but a recovery. */
        public Progress(long doneBytes, Optional<Long> totalBytes) {
            this(doneBytes, totalBytes, Optional.empty());
        }
    }

    /** How a task ended. */
    sealed interface Outcome {
        record Done() implements Outcome {}

        /** It failed; {@code why} quotes the program. */
        record Failed(String why) implements Outcome {}

        /** The outcome is unknown. */
        record TimedOut(String what) implements Outcome {}
    }

    /** Whether a data directory can stream from an upstream. */
    sealed interface Fit {
        /** It can stream. */
        record CanStream() implements Fit {}

        /** The upstream has removed the WAL that this server needs next, but the archive has it. */
        record InArchive() implements Fit {}

        /**
         * It can stream once its replay goes on, which is paused or in a recovery conflict; and commits on the primary
         * wait for it. PostgreSQL starts a WAL receiver only when it has replayed all the WAL that it has.
         */
        record BlocksCommits() implements Fit {}

        /** It has WAL that is not in the upstream's timeline history. */
        record Diverged(Lsn forkedAt, Lsn ours) implements Fit {}

        /**
         * The servers are on different forks with the same timeline ID, because two were promoted without knowing of
         * each other. PostgreSQL compares timelines only by number, so pg_rewind finds no divergence or the wrong one,
         * and a standby would stream WAL that does not continue its own. Only a clone helps.
         *
         * @param forkedAt at or before the start of that timeline
         */
        record OtherFork(Lsn forkedAt, Lsn ours) implements Fit {}

        /**
         * It has WAL that the upstream may still receive, because that is a standby with the same timeline history. The
         * result may be different after the upstream's promotion.
         */
        record Ahead(Lsn theirs, Lsn ours) implements Fit {}

        /** The upstream has removed the WAL that this server needs next, so only a clone helps. */
        record WalRemoved(String why) implements Fit {}

        /** It has another system identifier, and must not be changed. */
        record Foreign(SystemIdentifier theirs) implements Fit {}

        /**
         * The comparison has failed.
         *
         * @param isRefused whether the upstream answers, but does not let the replication role ask
         */
        record Unknown(String why, boolean isRefused) implements Fit {

            public Unknown(String why) {
                this(why, false);
            }
        }

        /**
         * The upstream answers, but the end of the local WAL is unknown: the server accepts no connections, or it is
         * stopped and its WAL is unreadable.
         *
         * @param advancing whether it is recovering, and has made progress since the last check
         */
        record Untold(boolean advancing) implements Fit {

            /** Without progress. */
            public Untold() {
                this(false);
            }
        }
    }

    /** Checks and repairs of its WAL. */
    WalStorage storage();

    /** The steps of a major upgrade. */
    UpgradeSteps upgrade();

    /** Directories and programs of one server, below {@code <base>/<instance>} unless {@code DataLocation} says otherwise. */
    record Home(Path directory, Path data, Path sockets, Path logs, Path quarantine, List<String> binDirectories) {

        public Home {
            binDirectories = List.copyOf(binDirectories);
        }

        /**
         * The usual places below a base directory.
         *
         * @param binDirectories where to look for PostgreSQL's programs; the usual places when empty
         */
        public static Home below(Path base, InstanceId instance, List<String> binDirectories) {
            var directory = base.resolve(instance.value());
            return new Home(
                    directory,
                    directory.resolve("data"),
                    directory.resolve("sockets"),
                    directory.resolve("logs"),
                    directory.resolve("quarantine"),
                    binDirectories);
        }

        /** The same with the data directory elsewhere. */
        public Home withData(Path other) {
            return new Home(directory, other, sockets, logs, quarantine, binDirectories);
        }

        /** Passwords in files that only the account of the server can read. */
        public Path secrets() {
            return directory.resolve("secrets");
        }
    }
}
