package io.matriarch.protocol.report;

import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A standby still streams from its primary, but can open no new connection to it. It travels as a {@link Condition}.
 *
 * @param reached the other members to which the standby can connect
 */
public record ClosedPrimary(InstanceId primary, List<InstanceId> reached) {

    /** In the reason of the switchover that follows. Journals have it, so it stays as it is. */
    public static final String REASON = "no standby can open a new connection to ";

    /** The names of the condition's values. */
    public static final String PRIMARY = "primary";

    public static final String REACHED = "reached";

    private static final String FAILS = "cannot open a new connection to the primary ";
    private static final String REACHES = "; it can to ";

    public ClosedPrimary {
        reached = List.copyOf(reached);
    }

    public String sentence() {
        return FAILS
                + primary
                + (reached.isEmpty()
                        ? ""
                        : reached.stream().map(InstanceId::value).collect(Collectors.joining(", ", REACHES, "")));
    }

    public Condition condition() {
        return Condition.of(Condition.Code.PRIMARY_CLOSED, sentence())
                .with(PRIMARY, primary.value())
                .with(REACHED, reached.stream().map(InstanceId::value).collect(Collectors.joining(", ")));
    }

    /** What {@code conditions} say of that primary. */
    public static Optional<ClosedPrimary> in(List<Condition> conditions, InstanceId primary) {
        return conditions.stream()
                .filter(one -> one.is(Condition.Code.PRIMARY_CLOSED)
                        && one.list(PRIMARY).contains(primary.value()))
                .findFirst()
                .map(one -> new ClosedPrimary(
                        primary,
                        one.list(REACHED).stream().map(InstanceId::parse).toList()));
    }
}
