package io.matriarch.simulator.fencing;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExemptions;
import io.matriarch.simulator.invariant.DeadlineExtensions;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;

/**
 * A3: an agent starts or promotes a primary only while it holds the leader key for its persisted epoch. No timeline
 * begins under the key of an older epoch.
 */
public final class KeyBeforePromotion implements Checker {

    private final ObservedState observed;
    private final DeadlineExemptions exemptions;
    private final DeadlineExtensions extensions;
    private final Findings findings;

    public KeyBeforePromotion(
            ObservedState observed, DeadlineExemptions exemptions, DeadlineExtensions extensions, Findings findings) {
        this.observed = observed;
        this.exemptions = exemptions;
        this.extensions = extensions;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WorkBegun(var instance, var work, var accepted)) {
            if (work.enablesWrites() && !isGoingOn(atNanos, instance, work, accepted)) {
                judge(atNanos, instance, accepted, "starts " + work.getClass().getSimpleName());
            }
        } else if (traceEvent instanceof BecameWritable became
                && observed.isUnderAgent(became.instance())
                && isNewTimeline(became)) {
            judge(atNanos, became.instance(), observed.keyEpoch(), "starts timeline " + became.timeline());
        }
    }

    /**
     * A restart needs no key if no other instance has acquired it since, and either standbys extend the write deadline
     * or the machine has only just resumed.
     */
    private boolean isGoingOn(long atNanos, InstanceId instance, ServerWork work, Epoch epoch) {
        return work instanceof ServerWork.StartPrimary
                && observed.holder().isEmpty()
                && observed.keyEpoch().equals(epoch)
                && (extensions.isExtended(instance, atNanos) || exemptions.mayNotKnowOfPause(instance, atNanos));
    }

    private boolean isNewTimeline(BecameWritable became) {
        var before = observed.timelines().writing(became.instance());
        return before == null || !before.timeline().equals(became.timeline());
    }

    private void judge(long atNanos, InstanceId instance, Epoch epoch, String what) {
        if (observed.isHolder(instance) && observed.keyEpoch().equals(epoch)) {
            return;
        }
        var exemption = exemptions.exemptionForStart(instance, atNanos);
        exemption.ifPresentOrElse(
                why -> findings.exempted(Invariant.KEY_BEFORE_PROMOTION, why),
                () -> findings.violated(
                        Invariant.KEY_BEFORE_PROMOTION,
                        atNanos,
                        "%s %s in epoch %s; the leader key is held by %s for epoch %s"
                                .formatted(
                                        instance,
                                        what,
                                        epoch,
                                        observed.holder().map(InstanceId::value).orElse("no instance"),
                                        observed.keyEpoch())));
    }
}
