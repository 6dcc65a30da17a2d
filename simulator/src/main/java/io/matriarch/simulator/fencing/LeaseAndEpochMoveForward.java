package io.matriarch.simulator.fencing;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.ChangeOverlooked;
import io.matriarch.simulator.history.TraceEvent.EpochRecorded;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.KeyGone;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExtensions;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.StandbyDetachments;
import java.util.Optional;

/**
 * Epochs and etcd revisions never decrease. The leader key is acquired only if it is free, already the instance's own,
 * or its holder's standbys are detached; and only for an epoch above that of any other holder and not below the
 * recorded one. A write to one of the cluster's keys is conditional on all of them. Each change of primary starts in an
 * unused epoch.
 */
public final class LeaseAndEpochMoveForward implements Checker {

    private final ObservedState observed;
    private final DeadlineExtensions extensions;
    private final StandbyDetachments revocations;
    private final Findings findings;
    private String lastHolder = "";
    private Epoch lastEpoch = Epoch.NONE;
    private long lastRevision;

    public LeaseAndEpochMoveForward(
            ObservedState observed, DeadlineExtensions extensions, StandbyDetachments revocations, Findings findings) {
        this.observed = observed;
        this.extensions = extensions;
        this.revocations = revocations;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof KeyTaken taken) {
            onTaken(atNanos, taken);
        } else if (traceEvent instanceof EpochRecorded(var epoch, var by, var revision)) {
            if (epoch.isBefore(observed.recorded())) {
                violated(atNanos, "%s recorded epoch %s after epoch %s".formatted(by, epoch, observed.recorded()));
            }
            see(atNanos, revision);
        } else if (traceEvent instanceof ChangeOverlooked(var written, var changed)) {
            violated(
                    atNanos,
                    "the etcd transaction that writes %s would succeed even if %s had changed"
                            .formatted(written, changed));
        } else if (traceEvent instanceof KeyGone gone) {
            see(atNanos, gone.revision());
        } else if (traceEvent instanceof EventPersisted persisted) {
            begun(persisted.event()).ifPresent(epoch -> onBegun(atNanos, epoch));
        }
    }

    /** Only the failover that follows the detaching of standbys reuses an epoch. */
    private void onBegun(long atNanos, Epoch epoch) {
        if (!observed.recorded().isBefore(epoch)) {
            violated(
                    atNanos,
                    "a leader is assigned in epoch %s, but epoch %s is already recorded"
                            .formatted(epoch, observed.recorded()));
        }
        // In a fork only one of two decisions for an epoch is stored in etcd, which DecisionsReachTheJournal checks.
        observed.journal()
                .filter(_ -> !observed.forks().isOpen())
                .filter(state -> !state.epoch().isBefore(epoch))
                .filter(state -> state.change()
                        .filter(change -> change instanceof LeadershipChange.Revocation
                                && change.epoch().equals(epoch))
                        .isEmpty())
                .ifPresent(state -> violated(
                        atNanos,
                        "a leader change starts in epoch %s, but the journal is at epoch %s"
                                .formatted(epoch, state.epoch())));
    }

    /** The epoch of a change of leaders that begins. */
    private static Optional<Epoch> begun(ClusterEvent event) {
        return switch (event) {
            case BootstrapStarted started -> Optional.of(started.epoch());
            case FailoverStarted started -> Optional.of(started.epoch());
            case RevocationStarted started -> Optional.of(started.epoch());
            case SwitchoverStarted started -> Optional.of(started.epoch());
            case PromotionStarted started -> Optional.of(started.epoch());
            default -> Optional.empty();
        };
    }

    private void onTaken(long atNanos, KeyTaken taken) {
        extensions
                .leader(atNanos)
                .filter(holder -> !holder.value().equals(taken.holder()))
                // An instance that has held the key since before the cluster's promotion is a standby leader, and needs
                // no fencing.
                .filter(holder -> !lastEpoch.isBefore(observed.promotedIn()) || observed.isWritable(holder))
                .ifPresent(other -> revocations
                        .objection(other, taken.epoch())
                        .ifPresent(why -> violated(
                                atNanos,
                                "%s acquired the leader key while %s was primary: %s"
                                        .formatted(taken.holder(), other, why))));
        var again = taken.holder().equals(lastHolder);
        if (taken.epoch().isBefore(lastEpoch) || (!again && taken.epoch().equals(lastEpoch))) {
            violated(
                    atNanos,
                    "%s acquired the leader key for epoch %s after %s held it for epoch %s"
                            .formatted(taken.holder(), taken.epoch(), lastHolder, lastEpoch));
        } else if (taken.epoch().isBefore(observed.recorded())) {
            violated(
                    atNanos,
                    "%s acquired the leader key for epoch %s, but epoch %s is already recorded"
                            .formatted(taken.holder(), taken.epoch(), observed.recorded()));
        }
        lastHolder = taken.holder();
        lastEpoch = taken.epoch();
        see(atNanos, taken.revision());
    }

    private void see(long atNanos, long revision) {
        if (revision < lastRevision) {
            violated(atNanos, "etcd revision %d follows revision %d".formatted(revision, lastRevision));
        }
        lastRevision = revision;
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.LEASE_AND_EPOCH_MOVE_FORWARD, atNanos, what);
    }
}
