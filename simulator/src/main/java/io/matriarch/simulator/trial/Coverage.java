package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverDeferred;
import io.matriarch.protocol.event.FailoverRefused;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.LeaderRestartOrdered;
import io.matriarch.protocol.event.LeaderSuspected;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.invariant.Checkers;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts which branches a trial took, under names such as {@code fault host-crashed} and {@code wait lease-held}. */
public final class Coverage implements History.Listener {

    private final TreeMap<String, Integer> counts = new TreeMap<>();

    @Override
    public void on(long atNanos, Happening happening) {
        switch (happening) {
            // Each site is counted by its own history.
            case Happening.AtSite _, Happening.BetweenSites _ -> {}
            // The most frequent events come first.
            case Happening.WriteAcknowledged _, Happening.Heard _ -> {}
            case Happening.FaultBegan began ->
                count("fault " + began.fault().fault().word());
            case Happening.EventPersisted persisted -> onEvent(persisted.event());
            case Happening.WorkBegun begun ->
                count("work " + begun.work().getClass().getSimpleName());
            case Happening.FenceEnded ended ->
                count("fence " + ended.outcome().getClass().getSimpleName());
            case Happening.PersistFailed failed ->
                count(failed.committed() ? "journal committed and said failed" : "journal failed");
            case Happening.OrchestratorStarted _ -> count("orchestrator started");
            case Happening.AgentStarted _ -> count("agent started");
            case Happening.DeadmanReplaced _ -> count("deadman replaced");
            case Happening.KillOrdered killed -> count("killed by " + killed.by());
            case Happening.CanaryAcknowledged _ -> count("canary acknowledged");
            case Happening.AppealTold(var by, var appeal) ->
                count(by.equals(appeal.leader()) ? "appeal without etcd" : "consent to an appeal");
            case Happening.AgentDecided(var _, var entry) ->
                count(entry.events().isEmpty() ? "decider key acquired by an agent" : "decision of an agent");
            case Happening.WalDiscarded _ -> count("WAL discarded");
            case Happening.WriteFailed _,
                    Happening.WriteUnknown _,
                    Happening.Routed _,
                    Happening.BecameWritable _,
                    Happening.DeadlineWaived _,
                    Happening.CommitHeld _,
                    Happening.CeasedToBeWritable _,
                    Happening.ServerEnded _,
                    Happening.StreamingBegan _,
                    Happening.StreamingEnded _,
                    Happening.ForksMixed _,
                    Happening.WalLost _,
                    Happening.DataReplaced _,
                    Happening.LeftoverDeleted _,
                    Happening.WalKept _,
                    Happening.WorkEnded _,
                    Happening.JournalRead _,
                    Happening.JournalReplaced _,
                    Happening.LinkSought _,
                    Happening.PledgeSaved _,
                    Happening.DeadlineUnproven _,
                    Happening.WritesUnguarded _,
                    Happening.AgentRestless _,
                    Happening.CopyActed _,
                    Happening.AgentEnded _,
                    Happening.DeadmanKilled _,
                    Happening.KeyTaken _,
                    Happening.KeyGone _,
                    Happening.EpochRecorded _,
                    Happening.ChangeOverlooked _,
                    Happening.DeciderChanged _,
                    Happening.StateStored _,
                    Happening.StandbysRecorded _,
                    Happening.OrchestratorEnded _,
                    Happening.Told _,
                    Happening.FenceBegun _,
                    Happening.BoundsDeclared _,
                    Happening.CommandGiven _,
                    Happening.CommandAnswered _,
                    Happening.Built _,
                    Happening.FaultEnded _,
                    Happening.Healed _,
                    Happening.TrialEnded _ -> {}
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
        checkers.forEach(each -> each.excused()
                .forEach((reason, often) -> all.merge(TrialResult.EXCUSED + reason, often, Integer::sum)));
        return all;
    }
}
