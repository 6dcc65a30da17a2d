package io.matriarch.protocol.internal.clock;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The times that a decider has taken from its own clock, in a state or in observations (docs/adr/0055-a-corrected-clock-is-an-event.md). They
 * are found by reflection, so that a new one is included unless it is named here.
 */
public final class RecordedTimes {

    /** Dates that a user has chosen, times of other hosts, and times that serve as identifiers. */
    private static final List<String> FIXED = List.of(
            "ClusterSettings",
            "Restoration",
            "Schedule",
            "Adoption",
            "CatalogState",
            "AgentReport",
            "InstanceState.lastDiskStep");

    /** It may date from before the clock was fast, so it never moves back. */
    private static final String IN_THE_FUTURE = "OpenBranch.expiresAt";

    private final BiFunction<String, Instant, Instant> replace;

    private RecordedTimes(BiFunction<String, Instant, Instant> replace) {
        this.replace = replace;
    }

    public static <T extends Record> T shifted(Class<T> type, T value, Duration by) {
        return type.cast(new RecordedTimes(
                        (field, time) -> field.equals(IN_THE_FUTURE) && by.isNegative() ? time : time.plus(by))
                .in("", value));
    }

    /** {@link Instant#MIN} if there is none. */
    public static Instant latest(Record value) {
        var times = new ArrayList<>(List.of(Instant.MIN));
        var _ = new RecordedTimes((field, time) -> {
                    times.add(field.equals(IN_THE_FUTURE) ? Instant.MIN : time);
                    return time;
                })
                .in("", value);
        return Collections.max(times);
    }

    private Object in(String field, Object value) {
        return switch (value) {
            case Instant time
            when !FIXED.contains(field) && !time.equals(Instant.MIN) && !time.equals(Instant.MAX) ->
                replace.apply(field, time);
            case Optional<?> optional -> optional.map(one -> in(field, one));
            case List<?> list -> list.stream().map(one -> in(field, one)).toList();
            case SortedMap<?, ?> map -> {
                var copy = new TreeMap<Object, Object>(map);
                copy.replaceAll((_, one) -> in(field, one));
                yield copy;
            }
            case Record record when !FIXED.contains(record.getClass().getSimpleName()) -> in(record);
            default -> value;
        };
    }

    private Object in(Record record) {
        var type = record.getClass();
        var components = type.getRecordComponents();
        try {
            var before = new ArrayList<Object>();
            var after = new ArrayList<Object>();
            for (var component : components) {
                before.add(component.getAccessor().invoke(record));
                after.add(in(type.getSimpleName() + "." + component.getName(), before.getLast()));
            }
            return after.equals(before)
                    ? record
                    : type.getConstructor(Stream.of(components)
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new))
                            .newInstance(after.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot move the times of " + type, e);
        }
    }
}
