package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.spec.Recovered;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One server and its data directory. Calls block and are made from virtual threads. {@link #kill} and {@link #observe} may be
 * called while another call runs, and {@link #drift}; so may {@link #fitFor}, {@link #checkpoint} and {@link #discardReplaced}, one of them at a
 * time: a promotion may not have to wait for a leader that does not answer or for a directory that is long to delete. All
 * others are made one at a time.
 */
public interface PostgresServer extends AutoCloseable {

    /** What lies on disk; reads pg_control, starts nothing. */
    DataDirectory inspect();

    /**
     * initdb with checksums, our configuration and pg_hba.conf; the superuser gets its password from a file, not an argument. Where the
     * cluster is declared to begin with another's data, a backup of that.
     */
    Outcome initialize(Consumer<Progress> progress);

    /**
     * Copies {@code source}, which is {@code leader} or a standby of it, into a fresh directory beside the old one and swaps them only
     * when the copy is whole. What was there before is kept as a sibling until {@link #discardReplaced}.
     */
    Outcome cloneFrom(Upstream source, Upstream leader, Consumer<Progress> progress);

    /** The same with the leader itself. */
    default Outcome cloneFrom(Upstream leader, Consumer<Progress> progress) {
        return cloneFrom(leader, leader, progress);
    }

    /** Deletes what {@link #cloneFrom} has replaced; called only once the replacement streams. */
    void discardReplaced();

    /**
     * Makes a stopped data directory of a former primary fit to follow {@code leader} with pg_rewind. The WAL from the point of
     * divergence on is copied to a quarantine directory first.
     */
    Outcome rewindTo(Upstream leader);

    /** Whether this stopped or running standby can simply stream from {@code leader}, by the leader's timeline history. */
    Fit fitFor(Upstream leader);

    /** Starts as primary. Returns once the process runs; {@link #observe} tells when it accepts connections. */
    Outcome startPrimary();

    /** Starts as a standby of {@code leader}. */
    Outcome startStandby(Upstream leader);

    /**
     * Starts a stopped standby as a standby of nobody (empty primary_conninfo), so that {@link #promote} can follow: removing
     * standby.signal instead would start it without a new timeline. Or {@link #follow}, once it is known whose WAL it may receive. Returns once
     * the process runs.
     */
    Outcome startAlone();

    /** A standby streams from {@code leader} from now on, without a restart. */
    Outcome follow(Upstream leader);

    /**
     * A running standby streams from nobody from now on. Once this is done, nothing that a primary sends reaches it, and it
     * acknowledges nothing.
     */
    Outcome detach();

    /**
     * From now on, or from the next start on, a commit waits for acknowledgements of these standbys under their names of this epoch.
     * Done once every process that comes to be knows, and on a running primary also once WAL was written after each that was there
     * had been told.
     *
     * @param first whether commits may have waited for nobody until now: then it takes a checkpoint to know that they wait
     */
    Counted count(Epoch epoch, StandbySet standbys, boolean first);

    /**
     * Promotes by the promote file and SIGUSR1 and waits until writes are accepted. pg_control shows the new timeline with the next
     * {@link #checkpoint} only, and a rewind of the others needs that.
     */
    Outcome promote(Duration patience);

    /** The same, onto a timeline whose number is {@code least} or higher. */
    Outcome promote(Duration patience, Timeline least);

    /**
     * Fast shutdown, after which every process is gone; immediate, then killed, when {@code patience} runs out. A standby that
     * does not take its WAL may not hold it up.
     *
     * @param successor a standby that takes over: it gets everything, nobody else need, and the server ends by being killed
     */
    Outcome stop(Duration patience, Optional<InstanceId> successor);

    /** The same where nobody waits to take over. */
    default Outcome stop(Duration patience) {
        return stop(patience, Optional.empty());
    }

    /** Ends every process of this data directory at once and returns when none is left: the fence. */
    Outcome kill();

    /** Whether no process of this data directory can run before it gets SIGCONT. */
    boolean isFrozen();

    /** @param endsFile whether a cluster with an archive begins another WAL file, which has the last one archived */
    Outcome checkpoint(boolean endsFile);

    /** The same in the midst of a file. */
    default Outcome checkpoint() {
        return checkpoint(false);
    }

    /**
     * Commits something that leaves no row behind and waits for the local disk, for nobody else. TimedOut when nothing was said for a
     * long time, or the server could not be reached: it returns when PostgreSQL does.
     */
    Outcome commit();

    /**
     * The same, and waits for these standbys under their names of this epoch: done only when PostgreSQL counts by them, and enough of
     * them have acknowledged.
     */
    Outcome commit(Epoch epoch, StandbySet standbys);

    /** A look at processes and SQL, at most {@code patience} long. What does not answer is UNKNOWN in its parts, not stopped. */
    PostgresReport observe(Duration patience);

    /** Adopts a running server of this data directory, as after a restart of the agent; empty when none runs. */
    boolean adopt();

    /** Whether its configuration is known to have no synchronous set of quorum mode. Commits may still be held for {@code pg_rpo}. */
    boolean isAsync();

    /** While this is on, {@link #observe} corrects nothing that it finds. */
    void handsOff(boolean on);

    /** Called, from any thread, when the postmaster ends by itself or otherwise; before another is started, or not at all. */
    void onExit(Runnable listener);

    /** Which of its processes has ended the server, by its log. */
    Optional<String> exitCause();

    /** The end of the last valid WAL record on disk of a stopped server; empty when it cannot be told. */
    Optional<Lsn> endOfWal();

    /**
     * Physical slots for these members, others of ours dropped; those of a standby keep no WAL before they are used. A primary
     * also puts Matriarch's own roles in order. It changes users' roles and databases only right after initdb, or under an {@link #order}.
     */
    Outcome converge();

    /** Gives a primary the order that its next {@link #converge} carries out. Does not block. */
    void order(ToAgent.ChangeCatalog order);

    /** The slots of these consumers may be dropped. Returns at once. */
    void order(ToAgent.StopConsumers order);

    /** The agent's present assignment. Returns at once. */
    void assigned(Assignment assignment);

    /** The oldest transactions of clients at the last observation, for people. */
    List<String> longTransactions();

    /** What of that somebody has changed by hand on a primary since, with the OIDs of those of {@code drops} that exist; changes nothing. */
    DriftReport drift(Duration patience, List<CatalogObject> drops);

    /**
     * Puts what {@link Backups#restore} has made under this operation in the place of a stopped server's data directory, which is kept
     * beside it until somebody deletes it. Done as well when that was done before.
     */
    Outcome takeRestored(OperationId restore);

    /** Deletes the data directory of a stopped server. */
    Outcome deleteData();

    /** Takes over settings, members or passwords: rewrites configuration files and reloads a running server. */
    Outcome reconfigure(ServerSettings settings);

    @Override
    void close();

    /**
     * Where to stream, clone and rewind from.
     *
     * @param epoch whose acknowledgements it counts, or did earlier in that epoch; absent otherwise
     * @param onlyAsPrimary whether nothing is to be streamed from it while it is a standby. A standby that nobody can tell of the next leader
     *     goes on looking for its last one. That one may follow another by then, on a timeline of the same number that forked off elsewhere, and
     *     PostgreSQL would write its WAL over what is there
     * @param catchUp what the standby has to do before it can stream
     */
    record Upstream(
            String instance,
            NodeAddress address,
            int port,
            Optional<Epoch> epoch,
            boolean onlyAsPrimary,
            CatchUp catchUp) {

        /** One from which a standby can stream as it is. */
        public Upstream(String instance, NodeAddress address, int port, Optional<Epoch> epoch, boolean onlyAsPrimary) {
            this(instance, address, port, epoch, onlyAsPrimary, CatchUp.NONE);
        }
        /** One that waits for nobody. */
        public Upstream(String instance, NodeAddress address, int port) {
            this(instance, address, port, Optional.empty());
        }

        /** One that may be a standby as well. */
        public Upstream(String instance, NodeAddress address, int port, Optional<Epoch> epoch) {
            this(instance, address, port, epoch, false);
        }

        /** Whether both have the same address and port. */
        public boolean isAt(Upstream other) {
            return address.equals(other.address) && port == other.port;
        }

        /** The same, from which nothing is streamed while it is a standby. */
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
     * How {@link #count} went.
     *
     * @param barrier the end of the WAL then, on a running primary: a standby that has so much was asked by the new count
     */
    record Counted(Outcome outcome, Optional<Lsn> barrier) {}

    /** What lies in the data directory. */
    sealed interface DataDirectory {
        /** Nothing, or an empty directory. */
        record Absent() implements DataDirectory {}

        /** Something that is no whole data directory; never deleted, only moved aside. */
        record Unusable(String why) implements DataDirectory {}

        /**
         * A whole one.
         *
         * @param timeline on which its WAL ends
         * @param checkpointTimeline that of its last checkpoint, older than that for a while after a promotion; pg_rewind of
         *     PostgreSQL 15 looks at this one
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
                implements DataDirectory {

            /** One that was never restored. */
            public Present(
                    SystemIdentifier system,
                    Timeline timeline,
                    Timeline checkpointTimeline,
                    boolean standby,
                    boolean cleanlyShutDown,
                    Lsn checkpoint,
                    int version) {
                this(
                        system,
                        timeline,
                        checkpointTimeline,
                        standby,
                        cleanlyShutDown,
                        checkpoint,
                        version,
                        Optional.empty());
            }
        }
    }

    /** How far a long work has come. */
    record Progress(long doneBytes, Optional<Long> totalBytes, Optional<Recovered> recovered) {

        /** Of any work but a recovery. */
        public Progress(long doneBytes, Optional<Long> totalBytes) {
            this(doneBytes, totalBytes, Optional.empty());
        }
    }

    /** How a work ended. */
    sealed interface Outcome {
        record Done() implements Outcome {}

        /** It did not work; {@code why} quotes the program. */
        record Failed(String why) implements Outcome {}

        /** It is not known whether it worked. */
        record TimedOut(String what) implements Outcome {}
    }

    /** Whether a data directory fits below a leader. */
    sealed interface Fit {
        /** It can stream. */
        record CanStream() implements Fit {}

        /** The leader has removed the WAL that this one needs next, and the WAL archive has it. */
        record InArchive() implements Fit {}

        /**
         * It can stream once its replay goes on, which is paused or in a recovery conflict; and commits on the leader wait for it.
         * PostgreSQL starts a WAL receiver only when it has applied all the WAL that it has.
         */
        record BlocksCommits() implements Fit {}

        /** It has WAL that the leader's history lacks. */
        record Diverged(Lsn forkedAt, Lsn ours) implements Fit {}

        /**
         * Both went on under the same timeline number, and not together: two were promoted from one place without knowing of each
         * other. PostgreSQL tells timelines apart by their numbers alone, so pg_rewind finds nothing to do or the wrong place, and
         * a standby would stream WAL that does not follow from its own. Only a copy helps.
         *
         * @param forkedAt where this timeline of two histories begins, or before
         */
        record OtherFork(Lsn forkedAt, Lsn ours) implements Fit {}

        /**
         * It has WAL that the leader may still get: that one is a standby, too, and part of the same history. It says nothing of what
         * will be once that one leads.
         */
        record Ahead(Lsn theirs, Lsn ours) implements Fit {}

        /** The leader no longer has the WAL that this one needs next: only a copy helps. */
        record WalRemoved(String why) implements Fit {}

        /** Another system identifier: never touch it. */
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
         * The leader answers, and where the WAL here ends is not known: the server accepts no connections, or it is stopped and its WAL
         * cannot be read.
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

    /** Directories and programs of one server, below {@code <base>/<instance>} unless {@link DataLocation} says otherwise. */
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
