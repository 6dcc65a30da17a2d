package io.matriarch.protocol.value;

import java.util.List;
import java.util.stream.Stream;

/**
 * The first names of a list that users can make as long as they like.
 *
 * @param total with those that are left out
 */
public record NameList(List<String> first, long total) {

    public static final NameList NONE = new NameList(List.of(), 0);

    public NameList {
        first = List.copyOf(first);
    }

    public static NameList of(String name) {
        return new NameList(List.of(name), 1);
    }

    /** This list and then the other, with at most {@code most} names. */
    public NameList plus(NameList other, int most) {
        return new NameList(
                Stream.concat(first.stream(), other.first.stream()).limit(most).toList(), total + other.total);
    }

    public String words() {
        return String.join(", ", first) + (total > first.size() ? " and %d more".formatted(total - first.size()) : "");
    }
}
