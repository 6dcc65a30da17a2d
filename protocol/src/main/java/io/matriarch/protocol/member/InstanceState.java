package io.matriarch.protocol.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.host.HostState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.value.OnClockCorrection;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.Optional;

/**
 * An instance as the journal records it.
 *
 * @param since when {@code membership} became what it is
 * @param ailment its health condition, although it runs
 * @param task the unfinished task that an operator or the failover policy has started
 * @param lastRebuild the id of its last rewind or clone that is in the journal
 * @param integrity its jobs, drills and damaged pages; absent if there are none
 * @param lastDiskStep the time of its last {@link DiskStep} that is in the journal
 */
@Withers
public record InstanceState(
        InstanceSpec spec,
        Membership membership,
        Instant since,
        Optional<String> ailment,
        Optional<InstanceTask> task,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> lastRebuild,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<IntegrityState> integrity,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) @OnClockCorrection(OnClockCorrection.Rule.STAYS)
        Optional<Instant> lastDiskStep,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<HostState> host)
        implements InstanceStateBuilder.With {

    /** Without a rewind or clone on record. */
    public InstanceState(
            InstanceSpec spec,
            Membership membership,
            Instant since,
            Optional<String> ailment,
            Optional<InstanceTask> task) {
        this(
                spec,
                membership,
                since,
                ailment,
                task,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public InstanceId id() {
        return spec.id();
    }

    public InstanceState become(Membership next, Instant at) {
        return next == membership ? this : with().membership(next).since(at).build();
    }

    public InstanceState begin(InstanceTask next) {
        return withTask(Optional.of(next));
    }

    public InstanceState finishTask() {
        return withTask(Optional.empty());
    }

    public InstanceState recordedRebuild(String id) {
        return withLastRebuild(Optional.of(id));
    }

    public InstanceState recorded(DiskStep step) {
        return withLastDiskStep(Optional.of(step.at()));
    }

    public IntegrityState integrityOrNone() {
        return integrity.orElse(IntegrityState.NONE);
    }

    public InstanceState with(IntegrityState next) {
        return withIntegrity(Optional.of(next).filter(_ -> !next.equals(IntegrityState.NONE)));
    }

    public HostState hostOrNone() {
        return host.orElse(HostState.NONE);
    }

    public InstanceState with(HostState next) {
        return withHost(Optional.of(next).filter(_ -> !next.equals(HostState.NONE)));
    }
}
