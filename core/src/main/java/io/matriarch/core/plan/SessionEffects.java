package io.matriarch.core.plan;

import io.matriarch.core.decision.Harm;
import io.matriarch.core.drain.DrainWarnings;
import io.matriarch.protocol.event.SwitchoverEvents.TerminationDecided;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;

/** What the stop of a server does to its sessions. Agents report the transactions that have run for over a second. */
record SessionEffects(PlanDraft plan) {

    /** The server of {@code id} is drained, and then stopped. */
    void drain(InstanceId id) {
        DrainWarnings.endedSessions(plan.before, id).ifPresent(line -> plan.clients("%s", line));
        var wait = DrainWarnings.beforeStopOf(plan.before, id);
        wait.ifPresent(plan::warn);
        if (plan.state().isLedBy(id)) {
            DrainWarnings.withBlockedReplay(plan.before).forEach(this::unblockReplay);
        }
        if (!mayTerminate()) {
            plan.clients("a transaction that outlasts the drain aborts the operation");
            return;
        }
        plan.clients("a transaction that outlasts the drain is terminated");
        if (wait.isPresent()) {
            plan.harm(
                    Harm.Kind.ENDS_TRANSACTIONS,
                    id,
                    "terminates the transactions on %s that outlast the drain".formatted(id));
        } else {
            // A server with a fault is stopped without a wait.
            close(id);
        }
    }

    void drainPrimary() {
        plan.state().leader().map(Leadership::instance).ifPresent(this::drain);
    }

    /** The server of {@code id} is stopped without a drain. */
    void close(InstanceId id) {
        var open = DrainWarnings.transactions(plan.before, id);
        if (!open.isEmpty()) {
            plan.harm(
                    Harm.Kind.ENDS_TRANSACTIONS,
                    id,
                    "terminates the open transactions on %s without waiting: %s"
                            .formatted(id, String.join(", ", open)));
        }
    }

    void closeAll() {
        plan.before.members(_ -> true).forEach(this::close);
    }

    private void unblockReplay(InstanceId standby) {
        plan.warn(DrainWarnings.ofBlockedReplay(plan.before, standby));
        if (mayTerminate() && !DrainWarnings.transactions(plan.before, standby).isEmpty()) {
            plan.harm(
                    Harm.Kind.ENDS_TRANSACTIONS,
                    standby,
                    "terminates the queries that block WAL replay on %s, if writes would wait for it"
                            .formatted(standby));
        }
    }

    private boolean mayTerminate() {
        return plan.events(TerminationDecided.class).allMatch(TerminationDecided::allowed);
    }
}
