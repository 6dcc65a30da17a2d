package io.matriarch.core.job;

import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.state.ClusterState;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/** The drills of a cluster, by its state. */
public record DrillHistory(ClusterState state) {

    /** The last that was not aborted. */
    public Optional<IntegrityState.DrillRecord> last() {
        return newest(IntegrityState::lastDrill);
    }

    public Optional<IntegrityState.DrillRecord> lastPassed() {
        return newest(IntegrityState::lastPassedDrill);
    }

    private Optional<IntegrityState.DrillRecord> newest(
            Function<IntegrityState, Optional<IntegrityState.DrillRecord>> which) {
        return state.instances().values().stream()
                .flatMap(instance -> which.apply(instance.integrityOrNone()).stream())
                .max(Comparator.comparing(IntegrityState.DrillRecord::at));
    }

    public DrillSpec declared() {
        return state.settings().sidecars().backups().map(BackupSpec::drills).orElse(DrillSpec.NONE);
    }

    /** The newest and then the oldest backup of each repository in turn. A failed drill is repeated, so that no other one hides it. */
    public SideJob.Drill next() {
        int repositories = state.settings()
                .sidecars()
                .backups()
                .map(BackupSpec::repositories)
                .orElse(1);
        int position = last().map(drill -> 2 * (drill.repository() - 1)
                        + (drill.oldest() ? 1 : 0)
                        + (drill.result().passed() ? 1 : 0))
                .orElse(0);
        return new SideJob.Drill(
                position % 2 == 1, position / 2 % repositories + 1, declared().assertions());
    }
}
