package io.matriarch.simulator.client;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.client.Writer.Inbox;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.time.ScheduledEvent;
import org.jspecify.annotations.Nullable;

/** A write to a healthy server. It needs only one scheduled event, the arrival of the answer. */
final class FastPathWrite implements WriteTarget.FastPathListener {

    private final Inbox inbox;
    private final int bytes;
    private final long arrivesNanos;
    private final Network.Route back;
    private final long backNanos;
    private @Nullable ScheduledEvent answer;
    private long committedNanos;
    private @Nullable Timeline timeline;
    private Lsn end = Lsn.ZERO;

    private FastPathWrite(Inbox inbox, int bytes, long arrivesNanos, Network.Route back) {
        this.inbox = inbox;
        this.bytes = bytes;
        this.arrivesNanos = arrivesNanos;
        this.back = back;
        backNanos = back.drawNanos();
    }

    /** Returns false if the write has to take the normal path. */
    static boolean send(Inbox inbox, int bytes, long arrivesNanos, Network.Route there, Network.Route back) {
        if (!there.isClear() || !back.isClear()) {
            return false;
        }
        var write = new FastPathWrite(inbox, bytes, arrivesNanos, back);
        var commitsNanos = inbox.server().tryFastPath(arrivesNanos, bytes, write);
        if (commitsNanos < 0) {
            return false;
        }
        write.answer = inbox.writer().time().at(commitsNanos + write.backNanos, write::arrive);
        return true;
    }

    @Override
    public void committed(long atNanos, Timeline on, Lsn at) {
        committedNanos = atNanos;
        timeline = on;
        end = at;
    }

    @Override
    public void fellBack(boolean arrived) {
        if (answer != null) {
            answer.cancel();
        }
        if (!arrived) {
            inbox.writer().time().at(arrivesNanos, () -> inbox.writer().arrive(inbox, bytes));
        }
    }

    @Override
    public WriteTarget.Answers answers() {
        return inbox;
    }

    private void arrive() {
        inbox.server().conclude(this);
        var time = inbox.writer().time();
        if (timeline != null && committedNanos + backNanos > time.nowNanos()) {
            answer = time.at(committedNanos + backNanos, this::arrive);
        } else if (timeline != null && back.passes()) {
            inbox.arrived(timeline, end);
        }
    }
}
