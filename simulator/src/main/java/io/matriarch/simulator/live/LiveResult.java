package io.matriarch.simulator.live;

import io.matriarch.simulator.trial.TrialResult;
import java.util.List;

/**
 * The result of a trial on the real cluster.
 *
 * @param notDone the planned faults that cannot be injected into real processes, with the reasons
 * @param isWhole whether the cluster has recovered, so that another trial can begin
 */
public record LiveResult(TrialResult result, List<String> notDone, boolean isWhole) {

    public LiveResult {
        notDone = List.copyOf(notDone);
    }
}
