package io.matriarch.etcd.decider;

import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Observed;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;

/** Builds the JSON writers for an agent's first decision, which takes tens of milliseconds, before a failover has to wait for them. */
public final class DeciderWarmup {

    private DeciderWarmup() {}

    /** Writes and reads the state, as a decider does before it tells any agent of a failover. */
    public static void store(ClusterState state) {
        var _ = DeciderJson.read(DeciderJson.write(new DeciderView.Base(0, state)), DeciderView.Base.class);
    }

    /** Runs in the calling thread. */
    public static void run() {
        List.of(
                        LoggedDecision.class,
                        LeaderSuspected.class,
                        RevocationStarted.class,
                        FailoverStarted.class,
                        CandidateVerdict.class,
                        PossibleLoss.class,
                        DecisionInputs.class,
                        Suspicion.class,
                        Observed.Node.class,
                        Observed.Report.class)
                .forEach(DeciderJson::prepare);
    }
}
