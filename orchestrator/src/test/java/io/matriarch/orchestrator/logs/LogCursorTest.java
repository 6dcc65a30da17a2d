package io.matriarch.orchestrator.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import java.time.Instant;
import java.util.Base64;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogCursorTest {

    private static final Instant NOW = Instant.parse("2040-01-01T00:00:00Z");

    private static LogCursor cursor(int members, int logs) {
        var marks = IntStream.range(0, logs)
                .mapToObj(log -> new Mark(-log, (900L << 30) + log, Integer.MIN_VALUE + log))
                .toList();
        var bookmarks = new TreeMap<Integer, LogBookmark>();
        IntStream.range(0, members)
                .forEach(seq -> bookmarks.put(999_999_999 - seq, new LogBookmark(NOW.minusSeconds(seq), marks)));
        return new LogCursor(NOW, bookmarks);
    }

    @Test
    void thatOfALargeClusterFitsAUriAndIsReadBack() {
        var cursor = cursor(25, 13);

        assertThat(cursor.text().orElseThrow()).matches("[\\w-]+");
        assertThat(cursor.text().flatMap(LogCursor::parse)).contains(cursor);
    }

    @Test
    void thereIsNoneThatAServerWouldRefuse() {
        assertThat(cursor(40, 13).text()).isEmpty();
    }

    @Test
    void anyOtherTextIsRefusedOrHarmless() {
        var text = cursor(2, 3).text().orElseThrow();
        assertThat(LogCursor.parse("")).isEmpty();
        assertThat(LogCursor.parse("../secrets/pgpass")).isEmpty();
        assertThat(LogCursor.parse(text.substring(0, text.length() - 4))).isEmpty();
        assertThat(LogCursor.parse("B" + text.substring(1))).isEmpty();

        var random = new Random(1);
        for (var i = 0; i < 2000; i++) {
            var bytes = Base64.getUrlDecoder().decode(text);
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            LogCursor.parse(Base64.getUrlEncoder().encodeToString(bytes))
                    .ifPresent(read ->
                            assertThat(read.text().flatMap(LogCursor::parse)).contains(read));
        }
    }
}
