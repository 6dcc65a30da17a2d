package io.matriarch.agent.logs;

import io.matriarch.agent.logs.LogTimes.Stamp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Divides any part of a log into messages. Whether a line begins a message follows from that line and the one before
 * it, so a log can be read from anywhere.
 *
 * @param zone of timestamps that name none
 */
record LogFormat(Kind kind, ZoneId zone, LinePrefix prefix) {

    /** Longer than any prefix. */
    private static final int HEAD_BYTES = 512;

    /** How far the times of one message's lines, and a time and the file's last change, may be apart. */
    private static final Duration TOLERANCE = Duration.ofSeconds(5);

    private static final Pattern HAPROXY_WARNING = Pattern.compile("\\[[A-Z]++] ++\\(\\d++\\) : (.++)\n");
    private static final String PGBACKREST_BANNER = "-------------------PROCESS START-------------------";

    enum Kind {
        /** PostgreSQL's stderr. It indents every further line of a message, so a statement cannot begin one. */
        STDERR,
        CSV,
        JSON,
        /** Every message has a timestamp. */
        STAMPED,
        /** Every line that is not indented is a message, with or without a timestamp. */
        LINES
    }

    /**
     * A message as it is in its file.
     *
     * @param start its offset
     * @param end the offset after it
     * @param estimated whether it has no credible timestamp, and got that of the next message
     * @param raw empty if it is not worth showing; plain text lacks the timestamp that it began with
     */
    record Message(long start, long end, Instant time, boolean estimated, String raw) {}

    private record Start(int index, Optional<Stamp> stamp) {}

    /**
     * The messages that begin in these bytes.
     *
     * @param offset of the bytes in their file
     * @param aligned whether a message is known to begin with them
     * @param modified when the file was last written; a later timestamp is forged, or from a clock that was set back
     * @param next the time of what follows the bytes
     */
    List<Message> split(byte[] bytes, long offset, boolean aligned, Instant modified, Instant next) {
        var latest = modified.plus(TOLERANCE);
        var messages = new ArrayList<Message>();
        var end = bytes.length;
        var time = next;
        var following = "";
        for (var start : starts(oneCharPerByte(bytes), aligned).reversed()) {
            var stamp = start.stamp().filter(written -> !written.time().isAfter(latest));
            var from = start.index()
                    + stamp.filter(written -> written.start() == 0 && kind != Kind.CSV && kind != Kind.JSON)
                            .map(Stamp::end)
                            .orElse(0);
            var raw = new String(bytes, from, end - from, StandardCharsets.UTF_8);
            time = stamp.map(Stamp::time).orElse(time);
            var shown = stamp.isEmpty() && isNoise(raw, following) ? "" : raw;
            messages.add(new Message(offset + start.index(), offset + end, time, stamp.isEmpty(), shown));
            end = start.index();
            following = stamp.isPresent() ? raw : "";
        }
        return messages.reversed();
    }

    /** How many of a file's last bytes belong to a message that is still being written. */
    int unfinished(byte[] last) {
        var text = oneCharPerByte(last);
        var end = text.lastIndexOf('\n') + 1;
        while (kind == Kind.CSV && end > 0 && !StructuredLog.endsCsv(text, end)) {
            end = text.lastIndexOf('\n', end - 2) + 1;
        }
        return last.length - end;
    }

    /** Without the timestamps with which its lines begin. */
    String text(Message message) {
        var raw = message.raw().stripTrailing();
        return switch (kind) {
            case CSV -> StructuredLog.ofCsv(raw);
            case JSON -> StructuredLog.ofJson(raw);
            case STDERR, STAMPED, LINES -> {
                var lines = raw.stripLeading().split("\n", -1);
                for (var i = 1; i < lines.length; i++) {
                    lines[i] = withoutStamp(lines[i]);
                }
                yield lines.length == 1 ? lines[0] : String.join("\n", lines);
            }
        };
    }

    private String withoutStamp(String line) {
        return stamp(line)
                .filter(stamp -> stamp.start() == 0)
                .map(stamp -> line.substring(stamp.end()).stripLeading())
                .orElse(line);
    }

    private List<Start> starts(String text, boolean aligned) {
        var starts = new ArrayList<Start>();
        Optional<Instant> current = Optional.empty();
        for (var at = aligned ? 0 : nextLine(text, 0); at < text.length(); ) {
            var next = nextLine(text, at);
            if (at == 0 || !Character.isWhitespace(text.charAt(at))) {
                var head = text.substring(at, Math.min(next, at + HEAD_BYTES));
                var stamp = stamp(head);
                var time = stamp.map(Stamp::time);
                var begins = switch (kind) {
                    case STDERR -> !LinePrefix.isSupplement(head) || (!starts.isEmpty() && areApart(current, time));
                    case CSV -> StructuredLog.endsCsv(text, at);
                    case STAMPED -> time.isPresent();
                    case JSON, LINES -> true;
                };
                if (begins || at == 0) {
                    starts.add(new Start(at, stamp));
                    current = time;
                }
            }
            at = next;
        }
        return starts;
    }

    /** A user name in the prefix can imitate a supplement, and must not attach its line to a forged time. */
    private static boolean areApart(Optional<Instant> message, Optional<Instant> line) {
        return line.filter(time -> message.filter(
                                begun -> Duration.between(begun, time).abs().compareTo(TOLERANCE) <= 0)
                        .isEmpty())
                .isPresent();
    }

    private Optional<Stamp> stamp(String line) {
        if (line.startsWith("\t")) {
            return Optional.empty();
        }
        return kind == Kind.STDERR ? prefix.stamp(line) : LogTimes.leading(line, zone);
    }

    /** HAProxy writes a change of a server's state twice, first without a timestamp. */
    private boolean isNoise(String raw, String following) {
        if (kind != Kind.LINES) {
            return false;
        }
        var warning = HAPROXY_WARNING.matcher(raw);
        return raw.strip().equals(PGBACKREST_BANNER)
                || (warning.matches()
                        && following.replace("'", "").contains(warning.group(1).replace("'", "")));
    }

    private static int nextLine(String text, int at) {
        var end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end + 1;
    }

    /** For finding offsets. What is shown is decoded as UTF-8. */
    private static String oneCharPerByte(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
