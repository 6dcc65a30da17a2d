package io.matriarch.core.job;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.job.SideJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A check, a drill or a branch.
 *
 * @param instances those on which it has not ended; it runs on the first
 */
public record JobOperation(DecisionContext context, IntegrityState.RunningJob running, List<InstanceId> instances)
        implements Operation {

    private static final Duration AGENT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXPECTED = Duration.ofHours(12);

    public static Stream<JobOperation> in(DecisionContext context) {
        var hosts = new LinkedHashMap<IntegrityState.RunningJob, List<InstanceId>>();
        for (var member : context.state().instances().values()) {
            member.integrityOrNone()
                    .jobs()
                    .forEach(job ->
                            hosts.computeIfAbsent(job, _ -> new ArrayList<>()).add(member.id()));
        }
        return hosts.entrySet().stream().map(job -> new JobOperation(context, job.getKey(), job.getValue()));
    }

    public InstanceId host() {
        return instances.getFirst();
    }

    @Override
    public OperationId id() {
        return running.job().id();
    }

    @Override
    public String kind() {
        return running.job().work().word();
    }

    @Override
    public String title() {
        return "%s on %s".formatted(kind(), host());
    }

    @Override
    public Admission.Stage stage() {
        return running.open().isPresent() ? Admission.Stage.BRANCH : Admission.Stage.JOB;
    }

    @Override
    public ApiRole role() {
        return running.job().work() instanceof SideJob.Branch ? ApiRole.ADMIN : ApiRole.OPERATOR;
    }

    @Override
    public boolean occupies(InstanceId instance) {
        return instances.contains(instance);
    }

    @Override
    public boolean isIdle() {
        return running.open().isPresent();
    }

    @Override
    public Progress progress() {
        var since = running.job().startedAt();
        if (running.open().isPresent()) {
            return new Progress(
                    context.observed().node(host()).isAttached() ? "open" : "unreachable",
                    since,
                    "the end of its TTL",
                    running.open().get().expiresAt(),
                    "it is dropped");
        }
        if (!context.observed().node(host()).isAttached()) {
            return new Progress("unreachable", since, "the agent of " + host(), agentDeadline(), "it fails");
        }
        var percent = status().flatMap(JobStatus::recovered)
                        .map(data -> ", from " + data.sentence())
                        .orElse("")
                + status().flatMap(JobStatus::percent)
                        .map(" (%d %%)"::formatted)
                        .orElse("");
        return new Progress(
                status().map(JobStatus::phase).orElse("starting"),
                since,
                "%s to finish this phase%s".formatted(host(), percent),
                since.plus(EXPECTED),
                Progress.OVERDUE);
    }

    private Instant agentDeadline() {
        return context.deadline(
                Collections.max(List.of(
                        running.job().startedAt(),
                        context.observed().node(host()).contact().since())),
                AGENT_TIMEOUT);
    }

    private Optional<JobStatus> status() {
        return context.observed().node(host()).storage().integrityOrNone().job(id());
    }

    /** What its agent's report or the time makes of it. An open branch outlasts the absence of its agent. */
    public Optional<ClusterEvent> event() {
        var now = context.now();
        var result = status().flatMap(JobStatus::result);
        var port = result.flatMap(JobResult::port);
        if (running.open().filter(open -> !now.isBefore(open.expiresAt())).isPresent()) {
            return Optional.of(aborted(host(), "its TTL has expired"));
        }
        if (port.isPresent() && running.job().work() instanceof SideJob.Branch branch) {
            return running.open().isPresent()
                    ? Optional.empty()
                    : Optional.of(new BranchOpened(
                            id(), host(), port.get(), result.orElseThrow(), now.plus(branch.ttl()), now));
        }
        if (result.isPresent()) {
            return Optional.of(new JobEnded(id(), host(), kind(), result.get(), false, now));
        }
        var isLost = running.open().isEmpty()
                && !context.observed().node(host()).isAttached()
                && !now.isBefore(agentDeadline());
        return isLost
                ? Optional.of(aborted(
                        host(),
                        "its agent has been unreachable for %d s; it cleans up when it is back"
                                .formatted(AGENT_TIMEOUT.toSeconds())))
                : Optional.empty();
    }

    @Override
    public Optional<Ending> abort() {
        var isOpen = running.open().isPresent();
        var left = running.job().work() instanceof SideJob.Check ? "" : "; its agent deletes the restored copy";
        return Optional.of(new Ending(
                Optional.empty(),
                abortedEverywhere((isOpen ? "an operator dropped it" : Ending.BY_OPERATOR) + left),
                isOpen
                        ? "the branch and what was written to it; nothing of the cluster"
                        : "the work of this " + kind() + left));
    }

    @Override
    public List<ClusterEvent> supersededBy(ClusterCommand command) {
        return abortedEverywhere("superseded by the command " + command.word());
    }

    private List<ClusterEvent> abortedEverywhere(String why) {
        return instances.stream().map(instance -> aborted(instance, why)).toList();
    }

    private ClusterEvent aborted(InstanceId instance, String why) {
        return new JobEnded(
                id(),
                instance,
                kind(),
                JobResult.failed(Duration.between(running.job().startedAt(), context.now()), why),
                true,
                context.now());
    }
}
