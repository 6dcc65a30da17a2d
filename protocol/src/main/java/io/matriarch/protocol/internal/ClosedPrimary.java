package io.matriarch.protocol.internal;

import io.matriarch.protocol.id.InstanceId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A standby still streams from its primary, but can open no new connection to it. It travels as an entry of the report's {@code troubles}.
 *
 * @param reached the other members to which the standby can connect
 */
public record ClosedPrimary(InstanceId primary, List<InstanceId> reached) {

    /** In the reason of the switchover that follows. Journals have it, so it stays as it is. */
    public static final String REASON = "no standby can open a new connection to ";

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

    /** What {@code text} says of that primary, if it ends with a {@link #sentence}. */
    public static Optional<ClosedPrimary> in(String text, InstanceId primary) {
        var subject = FAILS + primary;
        if (text.endsWith(subject)) {
            return Optional.of(new ClosedPrimary(primary, List.of()));
        }
        var at = text.indexOf(subject + REACHES);
        return at < 0
                ? Optional.empty()
                : Optional.of(new ClosedPrimary(
                        primary,
                        Stream.of(text.substring(at + subject.length() + REACHES.length())
                                        .split(", ", -1))
                                .map(InstanceId::parse)
                                .toList()));
    }
}
