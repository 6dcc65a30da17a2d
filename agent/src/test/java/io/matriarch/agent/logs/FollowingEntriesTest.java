package io.matriarch.agent.logs;

import static io.matriarch.agent.logs.LogDirectory.AGENT;
import static io.matriarch.agent.logs.LogDirectory.POSTGRES;
import static io.matriarch.agent.logs.LogDirectory.START;
import static io.matriarch.agent.logs.LogDirectory.line;
import static io.matriarch.agent.logs.LogDirectory.newest;
import static io.matriarch.agent.logs.LogDirectory.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import io.matriarch.protocol.logs.LogExcerpt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class FollowingEntriesTest {

    private final LogDirectory logs;
    private final List<String> gaps = new ArrayList<>();
    private LogBookmark bookmark = new LogBookmark(START, List.of());

    FollowingEntriesTest(@TempDir Path instance) {
        logs = new LogDirectory(instance);
    }

    private void begin() throws IOException {
        bookmark = logs.read(newest(0)).next();
    }

    private LogExcerpt poll(int lines) throws IOException {
        var excerpt = logs.read(newest(lines).following(bookmark));
        bookmark = excerpt.next();
        gaps.addAll(excerpt.gaps());
        return excerpt;
    }

    private List<String> drain(int lines) throws IOException {
        var texts = new ArrayList<String>();
        LogExcerpt excerpt;
        do {
            excerpt = poll(lines);
            texts.addAll(texts(excerpt));
        } while (excerpt.more());
        return texts;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void losesAndRepeatsNothingAcrossRotationsAndLimits(int seed) throws IOException {
        var random = new Random(seed);
        logs.append(POSTGRES, line(0, "LOG:  old"));
        begin();
        var written = new ArrayList<String>();
        var read = new ArrayList<String>();
        for (var round = 0; round < 30; round++) {
            write(random, written);
            read.addAll(texts(poll(1 + random.nextInt(5))));
            write(random, written);
            switch (random.nextInt(3)) {
                case 0 -> LogRotator.check(logs.path, 0);
                case 1 -> {
                    if (Files.exists(logs.path.resolve(AGENT))) {
                        Files.move(
                                logs.path.resolve(AGENT),
                                logs.path.resolve(AGENT + ".1"),
                                StandardCopyOption.REPLACE_EXISTING);
                        logs.append(AGENT, "");
                    }
                }
                default -> {}
            }
            read.addAll(texts(poll(1 + random.nextInt(5))));
            write(random, written);
            write(written, AGENT, 1);
            read.addAll(drain(1 + random.nextInt(20)));
        }

        assertThat(read).hasSameSizeAs(written).hasSameElementsAs(written);
        assertThat(gaps).isEmpty();
    }

    private void write(Random random, List<String> written) throws IOException {
        for (var count = random.nextInt(8); count > 0; count--) {
            write(written, random.nextBoolean() ? POSTGRES : AGENT, random.nextInt(10) == 0 ? 30_000 : 10);
        }
    }

    private void write(List<String> written, String log, int length) throws IOException {
        logs.now = logs.now.plusSeconds(20);
        var text = "LOG:  %d\n\t%s".formatted(written.size(), "x".repeat(length));
        logs.append(log, line(logs.now.getEpochSecond() - START.getEpochSecond(), text));
        written.add("[7] " + text);
    }

    @Test
    void repeatsNothingBetweenTheCopyAndTheTruncation() throws IOException {
        var log = logs.append(POSTGRES, line(1, "LOG:  " + "a".repeat(300)));
        Files.copy(log, LogTail.rotated(log));

        assertThat(logs.read(newest(9)).entries()).hasSize(1);
        assertThat(drain(9)).hasSize(1);
        Files.writeString(log, line(2, "LOG:  b"));
        assertThat(drain(9)).containsExactly("[7] LOG:  b");
    }

    @Test
    void saysThatItSkipsWhenALogWasRotatedTwice() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  seen"));
        begin();
        for (var text : List.of("lost", "rotated")) {
            logs.append(POSTGRES, line(2, "LOG:  " + text));
            LogRotator.check(logs.path, 0);
        }
        logs.append(POSTGRES, line(3, "LOG:  current"));

        assertThat(drain(1)).containsExactly("[7] LOG:  rotated", "[7] LOG:  current");
        assertThat(gaps)
                .singleElement()
                .asString()
                .startsWith("logs/postgresql.log was truncated, or rotated more than once");
    }

    @Test
    void waitsForTheEndOfALineButNotForEver() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  a") + line(2, "LOG:  ha").strip());
        assertThat(drain(9)).containsExactly("[7] LOG:  a");
        logs.append(POSTGRES, "lf\nno line break");
        assertThat(drain(9)).containsExactly("[7] LOG:  half");
        logs.now = logs.now.plusSeconds(10);
        assertThat(drain(9)).containsExactly("no line break");
    }

    @Test
    void followsTheCollectorToItsNextFileAndForgetsTheFormerOnes() throws IOException {
        logs.append("logs/postgresql-Fri.log", line(1, "LOG:  last week"));
        logs.now = START.plusSeconds(600);
        logs.append("data/current_logfiles", "stderr " + logs.append("logs/postgresql-Thu.log", line(600, "LOG:  a")));
        begin();
        assertThat(bookmark.marks()).hasSize(1);

        logs.append("logs/postgresql-Thu.log", line(600, "LOG:  b"));
        var next = logs.append("logs/postgresql-Fri.log", line(600, "LOG:  c"));
        Files.writeString(logs.path.resolve("data/current_logfiles"), "stderr " + next);
        assertThat(drain(1)).containsExactlyInAnyOrder("[7] LOG:  b", "[7] LOG:  c");

        logs.now = START.plusSeconds(900);
        assertThat(drain(1)).isEmpty();
        assertThat(drain(1)).isEmpty();
        assertThat(bookmark.marks()).hasSize(1);
        assertThat(gaps).isEmpty();
    }

    @Test
    void aMemberThatWasUnreachableAtFirstBeginsAtTheHorizon() throws IOException {
        logs.append(POSTGRES, line(-5, "LOG:  earlier").repeat(30_000) + line(1, "LOG:  later"));

        assertThat(drain(9)).containsExactly("[7] LOG:  later");
    }

    @Test
    void aMarkThatWasMadeUpReadsOnlyTheInstancesLogs() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  a"));
        logs.append("secrets/pgpass", "hush\n");
        bookmark = new LogBookmark(
                START,
                List.of(new Mark("secrets/pgpass".hashCode(), 0, 0), new Mark(POSTGRES.hashCode(), 1L << 39, 5)));

        assertThat(drain(9)).containsExactly("[7] LOG:  a");
    }
}
