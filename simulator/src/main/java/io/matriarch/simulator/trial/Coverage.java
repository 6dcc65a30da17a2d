package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts which branches a trial took, under names such as {@code fault host-crashed} and {@code wait lease-held}. */
public final class Coverage implements History.Listener {

    private final TreeMap<String, Integer> counts = new TreeMap<>();

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            // Each site is counted by its own history.
            case TraceEvent.AtSite _, TraceEvent.BetweenSites _ -> {}
            // The most frequent events come first.
            case TraceEvent.WriteAcknowledged _, TraceEvent.Heard _ -> {}
            case TraceEvent.FaultBegan began ->
                count("fault " + began.fault().fault().word());
            case TraceEvent.EventPersisted persisted -> onEvent(persisted.event());
            case TraceEvent.WorkBegun begun ->
                count("work " + begun.work().getClass().getSimpleName());
            case TraceEvent.FenceEnded ended ->
                count("fence " + ended.outcome().getClass().getSimpleName());
            case TraceEvent.PersistFailed failed ->
                count(failed.committed() ? "journal committed and said failed" : "journal failed");
            case TraceEvent.OrchestratorStarted _ -> count("orchestrator started");
            case TraceEvent.AgentStarted _ -> count("agent started");
            case TraceEvent.DeadmanReplaced _ -> count("deadman replaced");
            case TraceEvent.KillOrdered killed -> count("killed by " + killed.by());
            case TraceEvent.CanaryAcknowledged _ -> count("canary acknowledged");
            case TraceEvent.AppealTold(var by, var request) ->
                count(by.equals(request.leader()) ? "appeal without etcd" : "consent to an appeal");
            case TraceEvent.AgentDecided(var _, var entry) ->
                count(entry.events().isEmpty() ? "decider key acquired by an agent" : "decision of an agent");
            case TraceEvent.WalDiscarded _ -> count("WAL discarded");
            case TraceEvent.WriteFailed _,
                    TraceEvent.WriteUnknown _,
                    TraceEvent.Routed _,
                    TraceEvent.BecameWritable _,
                    TraceEvent.DeadlineWaived _,
                    TraceEvent.CommitHeld _,
                    TraceEvent.CeasedToBeWritable _,
                    TraceEvent.ServerEnded _,
                    TraceEvent.StreamingBegan _,
                    TraceEvent.StreamingEnded _,
                    TraceEvent.ForksMixed _,
                    TraceEvent.WalLost _,
                    TraceEvent.DataReplaced _,
                    TraceEvent.LeftoverDeleted _,
                    TraceEvent.WalKept _,
                    TraceEvent.WorkEnded _,
                    TraceEvent.JournalRead _,
                    TraceEvent.JournalReplaced _,
                    TraceEvent.LinkSought _,
                    TraceEvent.PledgeSaved _,
                    TraceEvent.DeadlineUnproven _,
                    TraceEvent.WritesUnguarded _,
                    TraceEvent.AgentRestless _,
                    TraceEvent.CopyActed _,
                    TraceEvent.AgentEnded _,
                    TraceEvent.DeadmanKilled _,
                    TraceEvent.KeyTaken _,
                    TraceEvent.KeyGone _,
                    TraceEvent.EpochRecorded _,
                    TraceEvent.ChangeOverlooked _,
                    TraceEvent.DeciderChanged _,
                    TraceEvent.StateStored _,
                    TraceEvent.StandbysRecorded _,
                    TraceEvent.OrchestratorEnded _,
                    TraceEvent.Told _,
                    TraceEvent.FenceBegun _,
                    TraceEvent.BoundsDeclared _,
                    TraceEvent.CommandGiven _,
                    TraceEvent.CommandAnswered _,
                    TraceEvent.Built _,
                    TraceEvent.FaultEnded _,
                    TraceEvent.Healed _,
                    TraceEvent.TrialEnded _ -> {}
        }
    }

    private void onEvent(ClusterEvent event) {
        count("event " + event.getClass().getSimpleName());
        if (event instanceof FailoverDeferred deferred) {
            count("wait " + deferred.code());
            evidence(deferred.evidence());
        } else if (event instanceof FailoverRefused refused) {
            count("refusal " + refused.code());
            evidence(refused.evidence());
            verdicts(refused.candidates());
        } else if (event instanceof FailoverStarted started) {
            evidence(started.evidence());
            verdicts(started.candidates());
        } else if (event instanceof LeaderRestartOrdered restart) {
            evidence(restart.evidence());
            verdicts(restart.candidates());
        } else if (event instanceof RevocationStarted started) {
            evidence(started.evidence());
        } else if (event instanceof LeaderSuspected suspected) {
            evidence(suspected.evidence());
        }
    }

    private void evidence(List<Evidence> all) {
        for (var one : all) {
            count("evidence " + one.getClass().getSimpleName());
            if (!one.equals(one.fact())) {
                count("evidence " + one.fact().getClass().getSimpleName());
            }
        }
    }

    private void verdicts(List<CandidateVerdict> all) {
        all.forEach(one -> count("verdict " + one.verdict()));
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    public SortedMap<String, Integer> counts() {
        return counts;
    }

    /** Adds the exemptions that those checkers have counted. */
    SortedMap<String, Integer> countsWith(List<Checkers> checkers) {
        var all = new TreeMap<>(counts);
        checkers.forEach(each -> each.exempted()
                .forEach((reason, often) -> all.merge(TrialResult.EXEMPTED + reason, often, Integer::sum)));
        return all;
    }
}
