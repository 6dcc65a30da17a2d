package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The writes of a primary: inserted into WAL, flushed in groups, and acknowledged when the {@link SyncRule} is
 * satisfied.
 */
final class Commits {

    private static final long ALIGNMENT_BYTES = 8;
    private static final long WAL_BETWEEN_CHECKPOINTS = 512L << 20;

    /** A commit that has waited this long for standbys is noted. */
    private static final long HELD_NANOS = 2_000_000_000L;

    private final VirtualServer server;
    private final ArrayDeque<Commit> unflushed = new ArrayDeque<>();
    private final ArrayDeque<Commit> unreplicated = new ArrayDeque<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private SyncRule rule = new SyncRule.Off();
    private boolean checkpointerIsLate;

    /** Whether commits wait at all: the flag that the checkpointer sets when it has read the rule. */
    private boolean waits;

    private boolean flushing;
    private boolean flushHeld;

    Commits(VirtualServer server) {
        this.server = server;
    }

    /** {@code counted}: it waits for synchronous standbys, if there are any. */
    private record Commit(long end, boolean counted, long sinceNanos, Consumer<WriteAnswer> answer) {}

    private record Waiting(int bytes, boolean counted, Consumer<WriteAnswer> answer) {}

    boolean isFlushing() {
        return flushing;
    }

    /** Accepts a write. It waits while the server's processes are stopped. */
    void submit(int bytes, boolean counted, Consumer<WriteAnswer> answer) {
        if (server.isHung() || server.machine.isStalled()) {
            waits(bytes, counted, answer);
            return;
        }
        switch (server.phase()) {
            case DOWN -> answer.accept(new WriteAnswer.Refused("connection refused"));
            case STARTING -> answer.accept(new WriteAnswer.Refused("the database system is starting up"));
            case STOPPING -> answer.accept(new WriteAnswer.Refused("the database system is shutting down"));
            case RUNNING -> {
                if (!server.isPrimary()) {
                    answer.accept(new WriteAnswer.Refused("cannot execute INSERT in a read-only transaction"));
                } else if (server.isExhausted()) {
                    answer.accept(new WriteAnswer.Refused("sorry, too many clients already"));
                } else {
                    write(bytes, counted, answer);
                }
            }
        }
    }

    private void write(int bytes, boolean counted, Consumer<WriteAnswer> answer) {
        server.fastPath.beforeOtherWal();
        unflushed.add(new Commit(insertCommit(server.data(), bytes), counted, server.machine.now(), answer));
        flush();
    }

    /** Takes over a fast-path commit that is already in WAL. */
    void resume(long end, Consumer<WriteAnswer> answer) {
        unflushed.add(new Commit(end, true, server.machine.now(), answer));
    }

    /** Takes over the fast path's flush in progress. */
    void resumeFlush(long target, long leftNanos) {
        flushing = true;
        server.after(leftNanos, () -> flushedUpTo(target));
    }

    /** Queues a write while the server's processes are stopped. */
    private void waits(int bytes, boolean counted, Consumer<WriteAnswer> answer) {
        waiting.add(new Waiting(bytes, counted, answer));
    }

    void takeWaiting() {
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            submit(next.bytes(), next.counted(), next.answer());
        }
    }

    /** Writes WAL that no client waits for. */
    void log(long bytes) {
        server.fastPath.beforeOtherWal();
        insert(server.data(), bytes);
        flush();
    }

    /** Returns its end LSN. A write larger than a heartbeat counts as a client's commit. */
    static long insertCommit(DataFiles data, long bytes) {
        var end = insert(data, bytes);
        if (bytes > Heartbeats.BYTES) {
            data.branch.committed(end);
        }
        return end;
    }

    private static long insert(DataFiles data, long bytes) {
        data.inserted += (bytes + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
        return data.inserted;
    }

    private void flush() {
        if (flushing) {
            return;
        }
        flushing = true;
        var data = server.data();
        var target = data.inserted;
        data.written = target;
        var takesNanos = server.machine.draw(server.machine.calibration.walFlush());
        server.fastPath.diskBusyUntil(server.machine.now() + takesNanos);
        server.after(takesNanos, () -> flushedUpTo(target));
    }

    private void flushedUpTo(long target) {
        if (server.machine.fsyncIsStalled()) {
            flushHeld = true;
            return;
        }
        flushing = false;
        take(target);
        var data = server.data();
        if (server.isWritable() && data.flushed - data.redo > WAL_BETWEEN_CHECKPOINTS) {
            server.checkpoint();
        }
        if (data.inserted > data.flushed) {
            flush();
        }
    }

    void fsyncResumed() {
        if (flushHeld) {
            flushHeld = false;
            var target = server.data().written;
            server.whenActing(() -> flushedUpTo(target));
        }
    }

    /** Writes a record, and flushes all WAL at once. */
    void flushAllAnd(long bytes) {
        server.fastPath.beforeOtherWal();
        var data = server.data();
        insert(data, bytes);
        data.written = data.inserted;
        take(data.inserted);
    }

    private void take(long target) {
        var data = server.data();
        if (target <= data.flushed) {
            return;
        }
        data.flushed = target;
        server.flushed();
        while (!unflushed.isEmpty() && unflushed.peek().end() <= target) {
            var commit = unflushed.poll();
            if (rule instanceof SyncRule.Off || !waits || !commit.counted()) {
                commit.answer().accept(committed(commit));
            } else {
                unreplicated.add(commit);
            }
        }
        if (!unreplicated.isEmpty()) {
            server.senders.awaitAcknowledgement();
        }
    }

    private WriteAnswer committed(Commit commit) {
        return new WriteAnswer.Committed(server.data().branch.timeline, new Lsn(commit.end()));
    }

    // Synchronous replication

    boolean follows(SyncRule other) {
        return rule.equals(other);
    }

    /** Whether no flush is in progress and replication is asynchronous. */
    boolean isUndisturbed() {
        return !flushing && rule instanceof SyncRule.Off;
    }

    boolean isSynchronous() {
        return !(rule instanceof SyncRule.Off);
    }

    /** Sets the rule, which also applies to waiting commits. */
    void follow(SyncRule fresh) {
        server.fastPath.fallBack();
        rule = fresh;
        if (!checkpointerIsLate || !server.isRunning()) {
            waits = isSynchronous();
        }
        acknowledge();
    }

    /** A late checkpointer reads no new rule and completes no checkpoint. */
    void delayCheckpointer(boolean late) {
        checkpointerIsLate = late;
        follow(rule);
    }

    boolean checkpointerIsLate() {
        return checkpointerIsLate;
    }

    boolean wouldWait() {
        return waits;
    }

    SyncRule rule() {
        return rule;
    }

    /** Releases the commits that enough standbys have confirmed. */
    void acknowledge() {
        if (!unreplicated.isEmpty()) {
            release(rule instanceof SyncRule.Off ? Long.MAX_VALUE : server.senders.acknowledged(rule));
        }
    }

    /**
     * The WAL sender of {@code standby} handles a reply under an earlier rule. It uses its own required count, but the
     * shared state of all senders says which standbys are synchronous.
     */
    void acknowledgeBy(SyncRule earlier, String standby) {
        if (!unreplicated.isEmpty()
                && rule instanceof SyncRule.Any(var _, var others)
                && earlier instanceof SyncRule.Any(var count, var known)
                && known.contains(standby)) {
            var all = new LinkedHashSet<>(others);
            all.add(standby);
            release(server.senders.acknowledged(new SyncRule.Any(count, List.copyOf(all))));
        }
    }

    private void noteLongestWait() {
        var waited = unreplicated.isEmpty()
                ? 0
                : server.machine.now() - unreplicated.getFirst().sinceNanos();
        if (waited > HELD_NANOS) {
            server.machine.history.note(new TraceEvent.CommitHeld(server.machine.self, Duration.ofNanos(waited)));
        }
    }

    private void release(long upTo) {
        if (unreplicated.getFirst().end() <= upTo) {
            noteLongestWait();
        }
        while (!unreplicated.isEmpty() && unreplicated.peek().end() <= upTo) {
            var commit = unreplicated.poll();
            commit.answer().accept(committed(commit));
        }
    }

    // Exit

    /** Breaks the connections of waiting clients. Their commits stay in WAL. */
    void breakAll(String why) {
        noteLongestWait();
        var broken = new ArrayDeque<>(unreplicated);
        broken.addAll(unflushed);
        unreplicated.clear();
        unflushed.clear();
        broken.forEach(commit -> commit.answer().accept(new WriteAnswer.Broken(why)));
    }

    /** The server has exited. {@code told}: the machine is up and resets the connections. */
    void serverEnded(boolean told) {
        if (told) {
            breakAll("server closed the connection unexpectedly");
            waiting.forEach(write ->
                    write.answer().accept(new WriteAnswer.Broken("server closed the connection unexpectedly")));
        }
        waiting.clear();
        flushing = false;
        flushHeld = false;
        unflushed.clear();
        unreplicated.clear();
    }
}
