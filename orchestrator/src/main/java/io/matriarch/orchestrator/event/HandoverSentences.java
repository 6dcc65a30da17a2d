package io.matriarch.orchestrator.event;

import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.HandoverEvents.HandoverStarted;
import io.matriarch.protocol.handover.HandoverStep;

/** The sentences for events of adoptions and releases. */
final class HandoverSentences {

    private HandoverSentences() {}

    static String of(HandoverStarted e) {
        var what = switch (e.kind()) {
            case FROM_PATRONI -> "adopting the cluster from Patroni";
            case FROM_REPLICATION -> "adopting the cluster from plain streaming replication";
            case TO_PATRONI -> "releasing the cluster to Patroni";
            case TO_REPLICATION -> "releasing the cluster";
        };
        return what + ": " + e.step().sentence();
    }

    static String of(HandoverProgressed e) {
        if (e.instance().isPresent() && e.problem().isPresent()) {
            return e.problem().get();
        }
        var joint = e.step() == HandoverStep.UNDO ? ": " : ": not finished yet, retrying: ";
        return e.step().sentence()
                + e.instance().map(id -> ": " + id).orElse("")
                + e.problem().map(why -> joint + why).orElse("");
    }

    static String of(HandoverEnded e) {
        return e.kind().word() + e.failure().map(why -> " aborted: " + why).orElse(" completed");
    }
}
