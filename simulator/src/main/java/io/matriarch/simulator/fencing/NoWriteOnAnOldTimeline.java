package io.matriarch.simulator.fencing;

import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExemptions;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.Rpo;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * No write is acknowledged on timeline t after one on a later timeline.
 *
 * <p>"After" is what a client can know: the write was <em>sent</em> when an acknowledgement on a later timeline had
 * already <em>arrived</em>. Likewise no server may acknowledge once one that became writable later has, whatever their
 * timeline numbers, which two promotions can share.
 *
 * <p>Timeline numbers restart when an operator forces a member on an old timeline to be primary, in a failover or an
 * adoption, and after {@code remove --delete-data} has deleted the last writer's data.
 *
 * <p>In async mode, writes under one of the {@link DeadlineExemptions} while another instance holds the leader key count as
 * exemptions. Writes right after a manual promotion are not attributed to any timeline.
 */
public final class NoWriteOnAnOldTimeline implements Checker {

    private static final long NOT_YET = Long.MAX_VALUE;

    private final ObservedState observed;
    private final DeadlineExemptions exemptions;
    private final Findings findings;
    private final Rpo rpo;
    private final Map<InstanceId, Writer> writers = new HashMap<>();
    private final Set<InstanceId> outOfTurn = new HashSet<>();
    private long[] firstArrival = new long[8];
    private int latest;
    private int order;
    private @Nullable InstanceId forced;

    /** A server's rank in the order of becoming writable, and when its first acknowledgement since then arrived. */
    private static final class Writer {
        private int order;
        private long firstArrivalNanos = NOT_YET;
    }

    private Writer newest = new Writer();

    public NoWriteOnAnOldTimeline(ObservedState observed, DeadlineExemptions exemptions, Findings findings, Rpo rpo) {
        this.observed = observed;
        this.exemptions = exemptions;
        this.findings = findings;
        this.rpo = rpo;
        Arrays.fill(firstArrival, NOT_YET);
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WriteAcknowledged write) {
            onAcknowledged(atNanos, write);
        } else if (traceEvent instanceof BecameWritable became) {
            if (isOutOfTurn(became.instance(), atNanos)) {
                outOfTurn.add(became.instance());
            } else {
                begins(became.instance());
            }
        } else if (observed.resetsTimelines(traceEvent) || removesLastWriter(traceEvent)) {
            Arrays.fill(firstArrival, NOT_YET);
            latest = 0;
        } else if (traceEvent instanceof KeyTaken taken) {
            // It was promoted manually, and has then been made primary.
            var leader = InstanceId.parse(taken.holder());
            if (outOfTurn.contains(leader) && observed.isWritable(leader)) {
                begins(leader);
            }
        } else if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof FailoverStarted started) {
            forced = isForced(started.evidence()) ? started.to() : null;
        } else if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof ClusterAdopted adopted
                && isForced(adopted.evidence())
                && adopted.timeline().value() < latest) {
            forced = adopted.leader();
        }
    }

    private boolean removesLastWriter(TraceEvent traceEvent) {
        return traceEvent instanceof TraceEvent.DataReplaced replaced
                && newest.equals(writers.get(replaced.instance()))
                && observed.journal()
                        .flatMap(ClusterState::removal)
                        .filter(removal -> removal.deleteData())
                        .isPresent();
    }

    private static boolean isForced(List<Evidence> evidence) {
        return evidence.stream().anyMatch(fact -> fact instanceof Evidence.OrderedByOperator order && order.forced());
    }

    private void begins(InstanceId instance) {
        outOfTurn.remove(instance);
        var writer = writers.computeIfAbsent(instance, _ -> new Writer());
        writer.order = ++order;
        writer.firstArrivalNanos = NOT_YET;
        if (instance.equals(forced)) {
            Arrays.fill(firstArrival, NOT_YET);
            latest = 0;
        }
    }

    private boolean isOutOfTurn(InstanceId instance, long atNanos) {
        return exemptions.isPromotedByHand(instance, atNanos)
                || (!rpo.isAlwaysQuorum() && exemptions.isOutOfTurn(instance, atNanos));
    }

    private void onAcknowledged(long atNanos, WriteAcknowledged write) {
        var timeline = write.timeline().value();
        var writer = writers.computeIfAbsent(write.by(), _ -> new Writer());
        if (timeline < latest && isAfterALaterOne(timeline, write.sentNanos())) {
            judge(atNanos, write, "after a write on timeline %d".formatted(latest));
        }
        if (newest.order > writer.order && newest.firstArrivalNanos <= write.sentNanos()) {
            judge(atNanos, write, "after another server had started to acknowledge writes");
        }
        if (isOutOfTurn(write.by(), atNanos)) {
            return;
        }
        if (timeline >= firstArrival.length) {
            var size = firstArrival.length;
            firstArrival = Arrays.copyOf(firstArrival, timeline * 2);
            Arrays.fill(firstArrival, size, firstArrival.length, NOT_YET);
        }
        firstArrival[timeline] = Math.min(firstArrival[timeline], atNanos);
        latest = Math.max(latest, timeline);
        writer.firstArrivalNanos = Math.min(writer.firstArrivalNanos, atNanos);
        if (writer.order >= newest.order) {
            newest = writer;
        }
    }

    private boolean isAfterALaterOne(int timeline, long sentNanos) {
        for (var later = timeline + 1; later <= latest; later++) {
            if (firstArrival[later] <= sentNanos) {
                return true;
            }
        }
        return false;
    }

    private void judge(long atNanos, WriteAcknowledged write, String what) {
        var exemption = rpo.isAlwaysQuorum() ? Optional.<String>empty() : exemptions.exemption(write.by(), atNanos);
        if (exemption.isPresent()) {
            findings.exempted(Invariant.NO_WRITE_ON_AN_OLD_TIMELINE, exemption.get());
            return;
        }
        findings.violated(
                Invariant.NO_WRITE_ON_AN_OLD_TIMELINE,
                atNanos,
                "%s acknowledged write %d on timeline %s %s; writable instances: %s"
                        .formatted(write.by(), write.write(), write.timeline(), what, observed.writable()));
    }
}
