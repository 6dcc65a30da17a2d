package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.simulator.postgres.Slots.Slot;
import io.matriarch.simulator.time.ScheduledEvent;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One replication connection: the WAL sender, the WAL receiver, and the WAL in transit. Each side learns of the other's
 * exit by a message, or by a timeout if none gets through.
 *
 * <p>The standby's flush position is the upstream's of a little earlier, and is computed on demand. A partition or a
 * hung process freezes it.
 */
final class WalStream {

    private static final long LONGEST_WAKE_NANOS = 200_000;
    private static final long LEAST_WAKE_NANOS = 20_000;
    /** The most by which TCP's retransmission backoff prolongs a partition. */
    private static final long LONGEST_RETRANSMISSION_NANOS = 3_000_000_000L;

    final VirtualServer up;
    final VirtualServer down;
    private final @Nullable Slot slot;
    private final String name;
    private TimelineBranch branch;
    private final long sinceNanos;

    /** The delays: from the upstream's flush to the send, in transit, of the standby's flush, and of its reply. */
    private long wakeNanos;

    private long transitNanos;
    private long flushNanos;
    private long backNanos;

    /** The lower and upper bound of what the standby has. */
    private long start;

    private long limit = Long.MAX_VALUE;
    private long seen;
    private long seenAtNanos;
    private long acked;

    private boolean upOpen = true;
    private boolean downOpen = true;
    private boolean frozen;
    private boolean mute;
    private long frozenAtNanos;
    private long frozenAtLocalNanos;
    private long silenceAtFreezeNanos;
    private long heardSinceNanos;
    /** For a stopped sender, the last rule that it has read. */
    private @Nullable SyncRule hungWith;

    private @Nullable ScheduledEvent thaw;
    private @Nullable ScheduledEvent receiverTimeout;
    private @Nullable ScheduledEvent senderTimeout;

    /** @param name the standby's application_name */
    WalStream(VirtualServer up, VirtualServer down, @Nullable Slot slot, String name) {
        this.up = up;
        this.down = down;
        this.slot = slot;
        this.name = name;
        branch = up.data().branch;
        sinceNanos = down.machine.now();
        heardSinceNanos = sinceNanos;
        start = down.data().flushed;
        seen = start;
        acked = start;
        redraw();
        if (slot != null) {
            slot.takenBy(this);
        }
    }

    private void redraw() {
        var random = down.machine.random;
        wakeNanos = random.nextLong(LEAST_WAKE_NANOS, LONGEST_WAKE_NANOS);
        transitNanos = network(up, down);
        backNanos = network(down, up);
        flushNanos = down.machine.draw(down.machine.calibration.walFlush());
    }

    private static long network(VirtualServer from, VirtualServer to) {
        return from.machine.network.drawNanos(from.machine.place, to.machine.place);
    }

    String name() {
        return name;
    }

    // What the standby has

    /** What the standby has flushed at a moment not long ago, in bytes. */
    long flushedAt(long nanos) {
        var value = frozen ? start : arrivedAt(nanos - flushNanos());
        if (nanos < seenAtNanos) {
            return Math.min(seen, value);
        }
        seenAtNanos = nanos;
        seen = Math.max(seen, value);
        return seen;
    }

    private long flushNanos() {
        return flushNanos + down.receiver.flushDelayNanos();
    }

    /** What the standby has flushed and confirmed by now stays so when it becomes slow. */
    void settle() {
        start = Math.max(start, flushedAt(down.machine.now()));
    }

    private long arrivedAt(long nanos) {
        return Math.max(start, Math.min(limit, up.flushedAt(nanos - transitNanos - wakeNanos)));
    }

    /**
     * The branch of the WAL that ends at {@code position}. A cascading upstream passes on its own timeline switches.
     */
    TimelineBranch branchAt(long position) {
        if (upOpen) {
            up.settle();
            branch = up.data().branch;
        }
        return branch.at(position);
    }

    /** When the last WAL before that moment arrived. */
    long lastArrivalBefore(long nanos) {
        var lag = transitNanos + wakeNanos;
        return Math.max(sinceNanos, up.lastFlushBefore(nanos - lag) + lag);
    }

    /**
     * The time since the last message, on the standby's clock. After half of its timeout an idle receiver sends a ping,
     * which the sender answers.
     */
    Duration silence() {
        return Duration.ofNanos(
                frozen
                        ? silenceAtFreezeNanos + down.machine.localNanos() - frozenAtLocalNanos
                        : silenceNanos(down.machine.now()));
    }

    private long silenceNanos(long now) {
        var quiet = now - Math.max(heardSinceNanos, Math.min(now, lastArrivalBefore(now)));
        var ping = down.parameters().receiverTimeoutNanos() / 2 + transitNanos + backNanos;
        return quiet % ping;
    }

    /** The standby's flush position as the upstream knows it. */
    long confirmed() {
        return mute ? acked : flushedAt(down.machine.now() - backNanos);
    }

    StandbyLink link() {
        var now = up.machine.now();
        var confirmed = confirmed();
        return new StandbyLink(
                name,
                "streaming",
                Optional.of(new Lsn(up.flushedAt(now - wakeNanos))),
                Optional.of(new Lsn(confirmed)),
                Optional.of(new Lsn(Math.min(confirmed, down.replay.at(now - backNanos, confirmed)))));
    }

    boolean isWhole() {
        return upOpen && downOpen;
    }

    boolean isOver() {
        return !upOpen && !downOpen;
    }

    boolean isFlowing() {
        return isWhole() && !frozen && !mute;
    }

    long acked() {
        return acked;
    }

    /** Calls {@code then} when the standby confirms the latest flush, unless the stream is interrupted first. */
    void expectAcknowledgement(Runnable then) {
        if (isFlowing()) {
            up.after(wakeNanos + transitNanos + flushNanos() + backNanos, () -> {
                if (isFlowing()) {
                    acked = Math.max(acked, confirmed());
                    then.run();
                }
            });
        }
    }

    // Interruptions

    private boolean standbyWorks() {
        return down.getsCpu() && !down.machine.fsyncIsStalled();
    }

    private boolean passes(VirtualServer from, VirtualServer to) {
        return from.machine.network.passes(from.machine.place, to.machine.place);
    }

    private boolean senderWorks() {
        return up.getsCpu() && hungWith == null;
    }

    /** Stops or resumes the sender. On resuming it first handles a standby's reply under the rule that it knew. */
    void hangSender(boolean on) {
        var knew = hungWith;
        if (on) {
            hungWith = upOpen ? up.commits.rule() : null;
        } else if (knew != null) {
            hungWith = null;
            up.whenActing(() -> {
                if (upOpen) {
                    up.commits.acknowledgeBy(knew, name);
                }
            });
        }
        flowChanged();
    }

    /** Called when the network changes, or one of the servers stops or resumes. */
    void flowChanged() {
        if (!isWhole()) {
            if (upOpen) {
                // A resumed sender has to time out a standby that is gone.
                silenceReplies();
            } else if (downOpen) {
                watchReceiver();
            }
            meetClosedEnd();
            return;
        }
        if (standbyWorks() && senderWorks() && passes(up, down)) {
            dataMayFlow();
        } else {
            freeze();
            watchReceiver();
        }
        if (standbyWorks() && senderWorks() && passes(down, up)) {
            mute = false;
            senderTimeout = cancelled(senderTimeout);
        } else {
            silenceReplies();
        }
    }

    private void dataMayFlow() {
        if (!frozen) {
            var has = arrivedAt(down.machine.now() - flushNanos());
            start = Math.max(start, has);
            redraw();
        } else if (thaw == null) {
            var cutFor = down.machine.now() - frozenAtNanos;
            thaw = down.machine.after(
                    down.machine.upTo(Math.min(cutFor, LONGEST_RETRANSMISSION_NANOS)), this::flowAgain);
        }
    }

    private void flowAgain() {
        thaw = null;
        if (isWhole()) {
            frozen = false;
            heardSinceNanos = down.machine.now();
            receiverTimeout = cancelled(receiverTimeout);
            redraw();
            up.senders.flowsAgain();
        }
    }

    /** Interrupts the stream. WAL that has already arrived is still flushed, if the standby runs. */
    private void freeze() {
        thaw = cancelled(thaw);
        if (frozen) {
            return;
        }
        var now = down.machine.now();
        silenceAtFreezeNanos = silenceNanos(now);
        start = Math.max(flushedAt(now), standbyWorks() ? arrivedAt(now) : 0);
        frozen = true;
        frozenAtNanos = now;
        frozenAtLocalNanos = down.machine.localNanos();
    }

    private void watchReceiver() {
        if (!standbyWorks()) {
            receiverTimeout = cancelled(receiverTimeout);
        } else if (receiverTimeout == null) {
            receiverTimeout = down.after(
                    down.parameters().receiverTimeoutNanos() - silence().toNanos(),
                    () -> down.receiver.streamEnded(this, "terminating walreceiver due to timeout"));
        }
    }

    private void silenceReplies() {
        if (!mute) {
            acked = Math.max(acked, confirmed());
            mute = true;
        }
        if (!senderWorks()) {
            senderTimeout = cancelled(senderTimeout);
        } else if (senderTimeout == null) {
            var parameters = up.parameters();
            senderTimeout = up.after(
                    parameters.senderTimeoutNanos()
                            - up.machine.upTo(down.parameters().statusNanos()),
                    () -> closeUp("terminating walsender process due to replication timeout"));
        }
    }

    private static @Nullable ScheduledEvent cancelled(@Nullable ScheduledEvent ticket) {
        if (ticket != null) {
            ticket.cancel();
        }
        return null;
    }

    // Closing

    /** The sender has exited, and its machine closes the connection. */
    void closeUp(String why) {
        if (upOpen) {
            leaveUp(up.flushedAt(up.machine.now() - wakeNanos));
            tellDown(why);
        }
    }

    /** The sender's machine has crashed. WAL that it has already sent still arrives. */
    void upVanished() {
        if (upOpen) {
            leaveUp(frozen ? start : up.flushedAt(up.machine.now() - wakeNanos));
            freeze();
            start = Math.max(start, limit);
            if (downOpen) {
                watchReceiver();
            }
        }
    }

    private void leaveUp(long sent) {
        branch = branchAt(Long.MAX_VALUE);
        upOpen = false;
        limit = sent;
        senderTimeout = cancelled(senderTimeout);
        if (slot != null) {
            slot.released(this, mute ? acked : start);
        }
        up.senders.closed(this);
    }

    private void tellDown(String why) {
        if (!downOpen) {
            return;
        }
        if (!passes(up, down)) {
            freeze();
            watchReceiver();
            return;
        }
        down.machine.time.afterNanos(transitNanos, () -> {
            if (downOpen && down.machine.isUp() && passes(up, down)) {
                down.whenActing(() -> {
                    if (limit > start && down.machine.fsyncIsStalled()) {
                        // A WAL receiver reads its socket again only after its fsync; flowChanged then repeats the
                        // message.
                        return;
                    }
                    start = Math.max(start, limit);
                    down.receiver.streamEnded(this, why);
                });
            } else if (downOpen) {
                freeze();
                watchReceiver();
            }
        });
    }

    /** The receiver has exited. {@code told}: its machine closes the connection. */
    void closeDown(boolean told) {
        if (!downOpen) {
            return;
        }
        downOpen = false;
        thaw = cancelled(thaw);
        receiverTimeout = cancelled(receiverTimeout);
        if (!upOpen) {
            return;
        }
        start = Math.max(start, seen);
        limit = start;
        acked = mute ? acked : start;
        mute = true;
        frozen = true;
        silenceReplies();
        if (told) {
            tellUp();
        }
    }

    private void tellUp() {
        if (passes(down, up)) {
            up.machine.time.afterNanos(backNanos, () -> {
                if (up.machine.isUp() && passes(down, up)) {
                    up.whenActing(() -> {
                        if (senderWorks()) {
                            closeUp("the standby closed the connection");
                        }
                    });
                }
            });
        }
    }

    /** One side has exited unnoticed. The other gets a reset if the network passes in both directions. */
    private void meetClosedEnd() {
        if (!passes(up, down) || !passes(down, up) || !up.machine.isUp() || !down.machine.isUp()) {
            return;
        }
        if (upOpen) {
            tellUp();
        } else if (downOpen) {
            tellDown("connection reset by peer");
        }
    }
}
