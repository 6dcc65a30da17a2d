package io.matriarch.simulator.check;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BoundsDeclared;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.history.TraceEvent.Told;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The declared settings take effect: <ul>
 * <li>the journal and the agents get {@code pg_rto} and {@code pg_rpo} as declared;
 * <li>all timeouts follow from {@code pg_rto} as {@link ExpectedTimings} computes them;
 * <li>a primary waits for standbys exactly when {@code pg_rpo} is 0, except in a standby cluster, and its standbys know;
 * <li>no instance tagged {@code nosync} is synchronous.
 * </ul>
 */
final class DeclaredSettingsApply implements Checker {

    private final ObservedState observed;
    private final Findings findings;

    /** All declarations so far, because an earlier one may still be on its way. */
    private final Set<Bounds> declared = new LinkedHashSet<>();

    DeclaredSettingsApply(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof StandbysRecorded(var record, var _)) {
            record.current().standbys().forEach(standby -> judge(atNanos, standby));
        }
        if (traceEvent instanceof BoundsDeclared(var bounds)) {
            declared.add(bounds);
        } else if (declared.isEmpty()) {
            return;
        }
        if (traceEvent instanceof EventPersisted persisted) {
            if (persisted.event() instanceof ClusterRegistered registered) {
                judge(atNanos, "the journal", registered.settings());
            } else if (persisted.event() instanceof ClusterReconfigured changed) {
                judge(atNanos, "the journal", changed.settings());
            }
        } else if (traceEvent instanceof Told(var _, var instance, var message)) {
            if (message instanceof ToAgent.Configure(var config)) {
                judge(atNanos, instance.value(), config.settings());
                if (!config.lease()
                        .equals(ExpectedTimings.of(Bounds.of(config.settings())).lease())) {
                    violated(
                            atNanos,
                            Invariant.OUTAGE_WITHIN_RTO,
                            instance + " was given the wrong lease timings: " + config.lease());
                }
            } else if (message instanceof ToAgent.Assign(var assignment) && declared.size() == 1) {
                judge(atNanos, instance, assignment);
            }
        }
    }

    private void judge(long atNanos, String who, ClusterSettings settings) {
        var bounds = Bounds.of(settings);
        if (!declared.contains(bounds)) {
            violated(atNanos, Invariant.LOSS_WITHIN_RPO, "%s was given %s".formatted(who, bounds));
            return;
        }
        var timings = Timings.of(settings);
        var terms = ExpectedTimings.of(bounds);
        if (!timings.equals(terms)) {
            violated(atNanos, Invariant.OUTAGE_WITHIN_RTO, "expected timings %s, found %s".formatted(terms, timings));
        }
    }

    /** Ignores epochs before a standby cluster's promotion: the sender may not know of it, or may have aborted it. */
    private void judge(long atNanos, InstanceId instance, Assignment assignment) {
        if (assignment.epoch().isBefore(observed.promotedIn())) {
            return;
        }
        var waits = declared.iterator().next().isQuorum()
                && observed.externalUpstream().isEmpty();
        var isSo = switch (assignment) {
            case Assignment.Lead lead -> lead.quorum().isPresent() == waits;
            case Assignment.Follow follow -> follow.quorum() == waits;
            case Assignment.Detach _, Assignment.Rest _ -> true;
        };
        if (!isSo) {
            violated(
                    atNanos,
                    Invariant.LOSS_WITHIN_RPO,
                    "%s was assigned the wrong durability mode: %s".formatted(instance, assignment));
        }
    }

    private void judge(long atNanos, InstanceId counted) {
        observed.journal()
                .flatMap(state -> state.instance(counted))
                .filter(instance -> !Declared.mayBeSynchronous(instance.spec()))
                .ifPresent(instance -> violated(
                        atNanos,
                        Invariant.OUTAGE_WITHIN_RTO,
                        "commits wait for %s, which is declared as %s".formatted(counted, instance.spec())));
    }

    private void violated(long atNanos, Invariant invariant, String what) {
        findings.violated(invariant, atNanos, "the inventory declares %s; %s".formatted(declared, what));
    }
}
