package io.matriarch.simulator.world.postgres;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A whole data directory. Positions are in bytes: inserted into the buffers of a primary, written to the operating system, flushed
 * to the disk; on a standby all that it has received.
 */
final class Data {

    /** PostgreSQL's major version before any upgrade. */
    static final int MAJOR = 15;

    private static final int MINOR = 8;
    static final long SEGMENT_BYTES = 16L << 20;
    private static final long FIRST_END = 0x154_0000L;

    final SystemIdentifier system;
    final Slots slots;
    final WalFaults faults = new WalFaults();
    Branch branch;
    long inserted;
    long written;
    long flushed;
    /** Where recovery would begin. */
    long redo;
    /** How much longer recovery takes than for what clients write: somebody has loaded tables. */
    long recoveryNanos;
    /** The oldest WAL that is still there. */
    long oldest;

    int major = MAJOR;
    Optional<OperationId> restoredBy = Optional.empty();

    boolean standby;
    boolean cleanlyShutDown;
    /** Whether the replication role exists, which a primary creates when it converges. */
    boolean replicator;

    /** As in pg_control: that of the last checkpoint, which is all that pg_rewind looks at. */
    Timeline checkpointTimeline;
    /** The newest of which a history file is known. */
    Timeline newest;

    /** The highest number that has an empty history file for the next promotion to skip; 0 for none. */
    private int placeholder;

    private Data(SystemIdentifier system, Branch branch, long end, Slots slots) {
        this.slots = slots;
        this.system = system;
        this.branch = branch;
        checkpointTimeline = branch.timeline;
        newest = branch.timeline;
        endAt(end);
        redo = end;
        oldest = segmentOf(end);
    }

    static Data initialized(SystemIdentifier system, InstanceId founder) {
        var data = new Data(system, Branch.first(founder), FIRST_END, new Slots());
        data.cleanlyShutDown = true;
        return data;
    }

    /** Of a system that has nothing to do with the cluster: of a standby or a primary, with more WAL than a trial writes. */
    static Data ofAnother(RandomGenerator random) {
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

    /** A copy of a running server that has {@code end} by now; its slots are not copied. */
    static Data copyOf(Data source, long redo, long end) {
        var data = new Data(source.system, source.branch.at(end), end, new Slots());
        data.standby = true;
        data.major = source.major;
        data.replicator = source.replicator;
        data.newest = source.newest;
        data.redo = redo;
        data.oldest = segmentOf(redo);
        return data;
    }

    /** What pg_rewind makes of {@code old}: the source's files, its own slots. */
    static Data rewound(Data old, Data source, long redo, long end) {
        var data = new Data(source.system, source.branch.at(end), end, old.slots);
        data.major = source.major;
        data.replicator = source.replicator;
        data.newest = source.newest;
        data.redo = redo;
        data.oldest = Math.max(old.oldest, source.oldest);
        return data;
    }

    /** As a snapshot of the volume has it. */
    Data snapshot() {
        var copy = new Data(system, branch, flushed, slots);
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

    /** Recovery has ended there, or the rest is gone. */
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

    /** The first byte after {@code end} is gone, and all before it, whoever may need them; but for what recovery would need. */
    void removeWalAfter(long end) {
        if (redo > end) {
            oldest = Math.max(oldest, end + 1);
            slots.loseBelow(oldest);
        }
    }

    /** Its history file has come. A promotion takes a number that nobody is known to have. */
    void knowsOf(Timeline other) {
        newest = newest.compareTo(other) < 0 ? other : newest;
    }

    void skipTo(Timeline least) {
        placeholder = Math.max(placeholder, least.value() - 1);
    }

    void dropUnusedPlaceholders() {
        placeholder = 0;
    }

    /** It was promoted, and has forked off. */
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
    Data upgraded(SystemIdentifier next, int version, InstanceId by) {
        var data = new Data(
                next, branch.upgraded(flushed, by), segmentOf(flushed) + SEGMENT_BYTES + FIRST_END, new Slots());
        data.major = version;
        data.replicator = replicator;
        data.cleanlyShutDown = true;
        return data;
    }
}
