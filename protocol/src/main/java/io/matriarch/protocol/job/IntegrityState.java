package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.value.OnClockCorrection;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the journal knows of the soundness of one instance's data, and of the backups on its host.
 *
 * @param lastDrill the last that was not aborted
 * @param gaps the last ones that this instance has found
 * @param outdatedSystem of its data, if a restore has replaced that system and the instance has not rejoined since
 * @param switchoverAt when a switchover away from it last began because of damaged pages or a closed port
 */
@Withers
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record IntegrityState(
        List<RunningJob> jobs,
        Optional<DrillRecord> lastDrill,
        Optional<DrillRecord> lastPassedDrill,
        Optional<Finding> pageDamage,
        List<Finding> gaps,
        Optional<SystemIdentifier> outdatedSystem,
        Optional<Instant> switchoverAt)
        implements IntegrityStateBuilder.With {

    public static final IntegrityState NONE = new IntegrityState(
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.empty());

    /** More than an agent reports at once, so that none is recorded twice. */
    private static final int MOST_GAPS = 16;

    public IntegrityState {
        jobs = List.copyOf(jobs);
        gaps = List.copyOf(gaps.subList(Math.max(0, gaps.size() - MOST_GAPS), gaps.size()));
    }

    /** @param open of a branch that accepts connections */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record RunningJob(SideJob job, Optional<OpenBranch> open) {}

    /** Where a branch listens, and until when. */
    public record OpenBranch(
            int port,

            @OnClockCorrection(OnClockCorrection.Rule.NEVER_MOVES_BACK)
            Instant expiresAt) {}

    /** A drill that has ended. */
    public record DrillRecord(boolean oldest, int repository, JobResult result, Instant at) {}

    /** Something that was found, and when. */
    public record Finding(String what, Instant at) {}

    public Optional<RunningJob> job(OperationId id) {
        return jobs.stream().filter(running -> running.job().id().equals(id)).findFirst();
    }

    /** Adds it, or replaces the one of its id. */
    public IntegrityState with(RunningJob job) {
        return withJobs(Stream.concat(without(job.job().id()).jobs.stream(), Stream.of(job))
                .toList());
    }

    public IntegrityState without(OperationId id) {
        return withJobs(
                jobs.stream().filter(running -> !running.job().id().equals(id)).toList());
    }

    public IntegrityState drilled(DrillRecord drill) {
        return with().lastDrill(Optional.of(drill))
                .lastPassedDrill(drill.result().passed() ? Optional.of(drill) : lastPassedDrill)
                .build();
    }

    public IntegrityState withGap(Finding gap) {
        return withGaps(Stream.concat(gaps.stream(), Stream.of(gap)).toList());
    }

    public IntegrityState withSwitchoverAt(Instant at) {
        return withSwitchoverAt(Optional.of(at));
    }
}
