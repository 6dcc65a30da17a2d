package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * An intact data directory. Its WAL positions are in bytes: inserted into a primary's buffers, written to the operating
 * system, and flushed to disk. On a standby all three are what it has received.
 */
final class DataFiles {

    /** PostgreSQL's major version before any upgrade. */
    static final int MAJOR = 15;

    private static final int MINOR = 8;
    static final long SEGMENT_BYTES = 16L << 20;
    private static final long FIRST_END = 0x154_0000L;

    final SystemIdentifier system;
    final Slots slots;
    final WalFaults faults = new WalFaults();
    TimelineBranch branch;
    long inserted;
    long written;
    long flushed;
    /** Where recovery would begin. */
    long redo;
    /** Additional recovery time after a bulk load. */
    long recoveryNanos;
    /** The oldest WAL that is still there. */
    long oldest;

    int major = MAJOR;
    Optional<OperationId> restoredBy = Optional.empty();

    boolean standby;
    boolean cleanlyShutDown;
    /** Whether the replication role exists, which a primary creates when it converges. */
    boolean replicator;

    /** The timeline of the last checkpoint in pg_control, which is all that pg_rewind compares. */
    Timeline checkpointTimeline;
    /** The newest timeline whose history file it has. */
    Timeline newest;

    /** The highest number that has an empty history file for the next promotion to skip; 0 for none. */
    private int placeholder;

    private DataFiles(SystemIdentifier system, TimelineBranch branch, long end, Slots slots) {
        this.slots = slots;
        this.system = system;
        this.branch = branch;
        checkpointTimeline = branch.timeline;
        newest = branch.timeline;
        endAt(end);
        redo = end;
        oldest = segmentOf(end);
    }

    static DataFiles initialized(SystemIdentifier system, InstanceId founder) {
        var data = new DataFiles(system, TimelineBranch.first(founder), FIRST_END, new Slots());
        data.cleanlyShutDown = true;
        return data;
    }

    /** The directory of a standby or primary of an unrelated system, which may have more WAL than a trial writes. */
    static DataFiles ofAnotherSystem(RandomGenerator random) {
        var data = initialized(newSystem(random), InstanceId.parse("another-1"));
        data.endAt(FIRST_END + random.nextLong(1L << 30));
        data.redo = data.written;
        data.oldest = segmentOf(data.redo);
        data.standby = random.nextBoolean();
        data.cleanlyShutDown = random.nextBoolean();
        return data;
    }

    static SystemIdentifier newSystem(RandomGenerator random) {
        return new SystemIdentifier(Long.toString(random.nextLong() >>> 1));
    }

    /** A base backup of a running server up to {@code end}, without its slots. */
    static DataFiles copyOf(DataFiles source, long redo, long end) {
        var data = new DataFiles(source.system, source.branch.at(end), end, new Slots());
        data.standby = true;
        data.major = source.major;
        data.replicator = source.replicator;
        data.newest = source.newest;
        data.redo = redo;
        data.oldest = segmentOf(redo);
        return data;
    }

    /** What pg_rewind makes of {@code old}: the source's files, its own slots. */
    static DataFiles rewound(DataFiles old, DataFiles source, long redo, long end) {
        var data = new DataFiles(source.system, source.branch.at(end), end, old.slots);
        data.major = source.major;
        data.replicator = source.replicator;
        data.newest = source.newest;
        data.redo = redo;
        data.oldest = Math.max(old.oldest, source.oldest);
        return data;
    }

    /** As a snapshot of the volume has it. */
    DataFiles snapshot() {
        var copy = new DataFiles(system, branch, flushed, slots);
        copy.redo = redo;
        copy.major = major;
        copy.restoredBy = restoredBy;
        copy.oldest = oldest;
        copy.standby = standby;
        copy.cleanlyShutDown = cleanlyShutDown;
        copy.replicator = replicator;
        copy.checkpointTimeline = checkpointTimeline;
        copy.newest = newest;
        copy.faults.mark = faults.mark;
        copy.faults.damagedAt = faults.damagedAt;
        copy.faults.empty = faults.empty;
        return copy;
    }

    /** Where a recovery from the last checkpoint would end. */
    long readable() {
        return faults.damagedAt >= redo ? Math.min(faults.damagedAt, written) : written;
    }

    /** Whether the agent can tell that the end of its WAL is gone. */
    boolean hasLostItsEnd() {
        return faults.empty || written < faults.mark;
    }

    /** Cuts the WAL off at {@code end}. */
    void truncate(long end) {
        faults.lostUpTo = Math.max(faults.lostUpTo, written);
        endAt(end);
        branch = branch.at(end + 1);
        if (faults.damagedAt >= end) {
            faults.repaired();
        }
    }

    void endAt(long end) {
        inserted = end;
        written = end;
        flushed = end;
    }

    /** What a checkpoint, or a standby's restart point at what it has applied, does to pg_control and to old WAL. */
    void checkpointed(Parameters parameters, long applied) {
        redo = Math.max(redo, applied);
        recoveryNanos = 0;
        checkpointTimeline = branch.timeline;
        var wanted = Math.max(0, flushed - parameters.walKeepBytes());
        var kept = Math.min(wanted, slots.oldestNeeded(flushed, parameters.slotKeepBytes()));
        oldest = Math.max(oldest, segmentOf(Math.min(redo, kept)));
        slots.loseBelow(oldest);
    }

    /** Removes the WAL up to the first byte after {@code end}, regardless of slots, unless recovery needs it. */
    void removeWalAfter(long end) {
        if (redo > end) {
            oldest = Math.max(oldest, end + 1);
            slots.loseBelow(oldest);
        }
    }

    /** It has received that timeline's history file. A promotion takes a higher ID. */
    void knowsOf(Timeline other) {
        newest = newest.compareTo(other) < 0 ? other : newest;
    }

    void skipTo(Timeline least) {
        placeholder = Math.max(placeholder, least.value() - 1);
    }

    void dropUnusedPlaceholders() {
        placeholder = 0;
    }

    /** Starts a new timeline, as a promotion does. */
    void fork(InstanceId by) {
        newest = new Timeline(Math.max(newest.value(), placeholder) + 1);
        if (faults.replayEndsAt < flushed) {
            truncate(faults.replayEndsAt);
        }
        faults.lostUpTo = 0;
        branch = branch.fork(flushed, newest, by);
        standby = false;
    }

    boolean holds(Timeline timeline, long lsn) {
        var limit = written;
        for (var at = branch; at != null; at = at.parent) {
            if (at.timeline.equals(timeline)) {
                return lsn <= limit;
            }
            limit = Math.min(limit, at.forkedAt);
        }
        return false;
    }

    boolean holds(InstanceId writer, Timeline timeline, long lsn) {
        var limit = written;
        for (var at = branch; at != null; at = at.parent) {
            if (at.timeline.equals(timeline) && at.founder.equals(writer)) {
                return lsn <= limit;
            }
            limit = Math.min(limit, at.forkedAt);
        }
        return false;
    }

    DataDirectory.Present asPresent(boolean running) {
        return new DataDirectory.Present(
                system,
                branch.timeline,
                checkpointTimeline,
                standby,
                cleanlyShutDown && !running,
                new Lsn(redo),
                major,
                restoredBy);
    }

    static long segmentOf(long position) {
        return position / SEGMENT_BYTES * SEGMENT_BYTES;
    }

    /** As {@code server_version_num}. */
    int version() {
        return major * 10_000 + MINOR;
    }

    /** What pg_upgrade makes of it: another system on timeline 1, without slots, whose WAL begins in a later segment. */
    DataFiles upgraded(SystemIdentifier next, int version, InstanceId by) {
        var data = new DataFiles(
                next, branch.upgraded(flushed, by), segmentOf(flushed) + SEGMENT_BYTES + FIRST_END, new Slots());
        data.major = version;
        data.replicator = replicator;
        data.cleanlyShutDown = true;
        return data;
    }
}
