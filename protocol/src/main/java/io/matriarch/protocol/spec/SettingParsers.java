package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.HostLine;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses the text of a {@link NamedSetting}. Each parser returns empty for an invalid text. */
final class SettingParsers {
    private SettingParsers() {}

    static Function<String, Optional<String>> matching(String pattern) {
        return text -> Optional.of(text).filter(_ -> text.matches(pattern));
    }

    /** A number without a unit means seconds, as in {@code pg_rto}. */
    static Function<String, Optional<Duration>> between(Duration least, Duration most) {
        return text -> Units.duration(text.matches("\\d+") ? text + "s" : text)
                .filter(time -> time.compareTo(least) >= 0 && time.compareTo(most) <= 0);
    }

    static Optional<String> path(String text) {
        return matching("(/(?!\\.\\.?(/|$))[\\w.@+-]+){1,32}/?").apply(text).map(path -> path.replaceFirst("/$", ""));
    }

    static Optional<List<String>> hosts(String text) {
        var hosts = List.of(text.strip().split("\\s*,\\s*", -1));
        return Optional.of(hosts).filter(_ -> hosts.stream().allMatch(SettingParsers::isHost));
    }

    private static boolean isHost(String text) {
        try {
            return HostLine.isName(text) || new NodeAddress(text).isOfOneMachine();
        } catch (IllegalArgumentException neither) {
            return false;
        }
    }

    static Optional<Integer> port(String text) {
        return matching("[1-9]\\d{0,4}").apply(text).map(Integer::parseInt).filter(port -> port <= 65_535);
    }

    static Optional<Boolean> flag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "y", "on" -> Optional.of(true);
            case "false", "no", "n", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    static List<String> words(String text) {
        return Stream.of(text.split("[, ]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
