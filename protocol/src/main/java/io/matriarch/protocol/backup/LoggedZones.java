package io.matriarch.protocol.backup;

import io.matriarch.protocol.value.Require;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The time zone at the end of a timestamp in PostgreSQL's log. */
public final class LoggedZones {

    private static final Pattern LOGGED = Pattern.compile("(\\S+[ T]\\S+) +(\\S+)");

    /** CST and IST each name several zones. PST is the American one, as in PostgreSQL's default set. */
    private static final Map<String, String> OFFSETS = Stream.of(
                    "-11 SST",
                    "-10 HST",
                    "-09 AKST HDT",
                    "-08 PST AKDT",
                    "-07 MST PDT",
                    "-06 MDT",
                    "-05 EST CDT",
                    "-04 EDT AST",
                    "-0330 NST",
                    "-03 ADT",
                    "-0230 NDT",
                    "+00 UTC GMT WET",
                    "+01 CET MET BST WEST WAT",
                    "+02 CEST MEST EET CAT SAST",
                    "+03 EEST MSK EAT IDT",
                    "+05 PKT",
                    "+07 WIB",
                    "+08 HKT AWST WITA",
                    "+09 JST KST WIT",
                    "+0930 ACST",
                    "+10 AEST",
                    "+1030 ACDT",
                    "+11 AEDT",
                    "+12 NZST",
                    "+13 NZDT")
            .map(line -> List.of(line.split(" ")))
            .flatMap(words -> words.stream().skip(1).map(name -> Map.entry(name, words.getFirst())))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, _) -> first, TreeMap::new));

    private LoggedZones() {}

    /** Turns {@code 2026-01-02 03:04:05.678 CET} into {@code 2026-01-02 03:04:05.678+01}, and leaves other text as it is. */
    public static String withOffset(String timestamp) {
        var logged = LOGGED.matcher(timestamp);
        if (!logged.matches()) {
            return timestamp;
        }
        var offset = OFFSETS.getOrDefault(logged.group(2), logged.group(2));
        Require.that(
                !offset.matches("[A-Z]{3,5}"),
                "the time zone in '%s' is unknown or ambiguous; give its offset, such as +08",
                timestamp);
        return logged.group(1) + offset;
    }
}
