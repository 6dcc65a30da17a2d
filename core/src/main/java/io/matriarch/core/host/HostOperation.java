package io.matriarch.core.host;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.HostWork.Phase;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a drain, a maintenance or a replacement that lies in one cluster.
 *
 * @param hosts those that have not ended, the furthest first
 */
public record HostOperation(List<HostProgress> hosts) implements Operation {

    public static Stream<HostOperation> in(DecisionContext context) {
        return HostProgress.in(context)
                .sorted(Comparator.comparing((HostProgress host) -> host.work().phase())
                        .reversed())
                .collect(Collectors.groupingBy(
                        host -> host.work().order().operation(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(HostOperation::new);
    }

    private HostWork work() {
        return hosts.getFirst().work();
    }

    @Override
    public OperationId id() {
        return work().order().operation();
    }

    @Override
    public String kind() {
        return work().order().kind();
    }

    @Override
    public String title() {
        return "the %s of %s"
                .formatted(
                        kind().replace('-', ' '),
                        MemberNames.names(
                                hosts.stream().map(host -> host.member().id()).toList()));
    }

    @Override
    public Admission.Stage stage() {
        return work().phase().isOutOfService() ? Admission.Stage.HOST : Admission.Stage.WAITING;
    }

    @Override
    public ApiRole role() {
        return work().order().job().isEmpty() && work().order().successor().isEmpty()
                ? ApiRole.OPERATOR
                : ApiRole.ADMIN;
    }

    /** One that does not return may need a reinit. */
    @Override
    public boolean occupies(InstanceId instance) {
        return hosts.stream()
                .anyMatch(host -> host.member().id().equals(instance)
                        && host.work().phase().isWithin(Phase.SWITCHING, Phase.REBOOTING));
    }

    @Override
    public boolean isIdle() {
        return work().awaitsOperator();
    }

    @Override
    public boolean includes(Operation other) {
        return work().phase() == Phase.SWITCHING && other.kind().equals("switchover");
    }

    @Override
    public Progress progress() {
        var host = hosts.getFirst();
        return new Progress(
                work().phase().word(),
                work().since(),
                host.waitsFor() + work().obstacle().map(": %s"::formatted).orElse(""),
                host.deadline(),
                switch (work().phase()) {
                    case PATCHING, RETURNING -> "this host goes on, and no further one begins";
                    case BUILDING, QUEUED, SWITCHING, LEAVING, STOPPING, DRAINED, PATCHED, REBOOTING, ENDED ->
                        host.failsAtDeadline() ? "it fails, and the member returns" : Progress.OVERDUE;
                });
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.of(
                ending(
                        false,
                        "nothing; a command or a reboot that has begun is awaited, the member returns, and no further host begins"));
    }

    @Override
    public Optional<Ending> force() {
        return Optional.of(ending(true, "the wait for its host: PostgreSQL starts, although the command may still run"))
                .filter(_ -> work().phase() == Phase.PATCHING || work().phase() == Phase.REBOOTING);
    }

    private Ending ending(boolean force, String loses) {
        var successor = work().order()
                .successor()
                .filter(id -> hosts.getFirst().context().state().instance(id).isPresent())
                .map("; %s stays a member"::formatted);
        return new Ending(
                Optional.empty(),
                hosts.stream().flatMap(host -> host.aborted(force).stream()).toList(),
                loses + "; no switchover is reversed" + successor.orElse(""));
    }
}
