package io.matriarch.agent.logs;

import static io.matriarch.agent.logs.LogDirectory.AGENT;
import static io.matriarch.agent.logs.LogDirectory.POSTGRES;
import static io.matriarch.agent.logs.LogDirectory.START;
import static io.matriarch.agent.logs.LogDirectory.between;
import static io.matriarch.agent.logs.LogDirectory.grep;
import static io.matriarch.agent.logs.LogDirectory.line;
import static io.matriarch.agent.logs.LogDirectory.newest;
import static io.matriarch.agent.logs.LogDirectory.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogQuery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class LogReaderTest {

    private final LogDirectory logs;

    LogReaderTest(@TempDir Path instance) {
        logs = new LogDirectory(instance);
    }

    @Test
    void mergesWhatEachProgramWritesByTime() throws IOException {
        logs.append(POSTGRES + ".1", line(1, "LOG:  rotated"));
        logs.append(POSTGRES, line(8, "LOG:  current"));
        logs.append(
                AGENT,
                "2026-01-01T13:00:02.000+01:00 WARN  Agent - failed\njava.io.IOException: no\n\tat A.b(A.java:1)\n");
        logs.append("pgbouncer-leader/pgbouncer-leader.log", "2026-01-01 13:00:03.000 CET [9] LOG listening\n");
        logs.append("postgres-exporter/postgres-exporter.log", """
                ts=2026-01-01T12:00:04.000Z caller=main.go:1 level=info
                time=2026-01-01T12:00:05.000Z level=INFO
                """);
        logs.append("logs/pg-test-backup.log", """

                -------------------PROCESS START-------------------
                2026-01-01 13:00:06.000 P00  ERROR: [056]: unable to find primary
                                                    HINT: are all in recovery?
                """);
        logs.append("haproxy/haproxy.log", """
                [NOTICE]   (1) : Loading success.
                [ALERT]    (2) : proxy 'a' has no server available!
                2026-01-01T12:00:07.000696+00:00 proxy a has no server available!
                """);
        logs.append("agent/deadman.log", "watchdog: killed PostgreSQL\n");

        var excerpt = logs.read(newest(200));

        assertThat(excerpt.entries())
                .map(
                        entry -> entry.time().getEpochSecond() - START.getEpochSecond(),
                        LogEntry::estimated,
                        LogEntry::source,
                        entry -> entry.text().replaceAll("\\s+", " "))
                .containsExactly(
                        tuple(1L, false, "postgres", "[7] LOG: rotated"),
                        tuple(2L, false, "agent", "WARN Agent - failed java.io.IOException: no at A.b(A.java:1)"),
                        tuple(3L, false, "pgbouncer", "[9] LOG listening"),
                        tuple(4L, false, "exporter", "caller=main.go:1 level=info"),
                        tuple(5L, false, "exporter", "level=INFO"),
                        tuple(
                                6L,
                                false,
                                "pgbackrest",
                                "P00 ERROR: [056]: unable to find primary HINT: are all in recovery?"),
                        tuple(7L, true, "haproxy", "[NOTICE] (1) : Loading success."),
                        tuple(7L, false, "haproxy", "proxy a has no server available!"),
                        tuple(8L, false, "postgres", "[7] LOG: current"),
                        tuple(60L, true, "watchdog", "watchdog: killed PostgreSQL"));
        assertThat(excerpt.more()).isFalse();
        assertThat(excerpt.gaps()).isEmpty();
    }

    @Test
    void keepsTheNewestOfTheWantedSourcesAndSaysThatThereAreMore() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  a") + line(3, "LOG:  b") + line(3, "LOG:  c"));
        logs.append(AGENT, line(2, "x") + line(4, "y"));
        var ofAgent = new LogQuery(
                Optional.empty(), Optional.empty(), Optional.empty(), List.of("agent"), 2, Optional.empty());

        assertThat(texts(logs.read(newest(2)))).containsExactly("[7] LOG:  c", "[7] y");
        assertThat(logs.read(newest(2)).more()).isTrue();
        assertThat(texts(logs.read(ofAgent))).containsExactly("[7] x", "[7] y");
        assertThat(logs.read(ofAgent).more()).isFalse();
        assertThat(logs.read(newest(0)).entries()).isEmpty();
    }

    @Test
    void aMatchInAnyLineFindsTheWholeEntry() throws IOException {
        logs.append(
                POSTGRES,
                line(1, "ERROR:  deadlock detected")
                        + line(1, "DETAIL:  Process 7 waits\n\tProcess 8 waits")
                        + line(1, "STATEMENT:  UPDATE t\n\tSET Needle = 1")
                        + line(2, "LOG:  other"));

        assertThat(texts(logs.read(grep("needle")))).containsExactly("""
                [7] ERROR:  deadlock detected
                [7] DETAIL:  Process 7 waits
                \tProcess 8 waits
                [7] STATEMENT:  UPDATE t
                \tSET Needle = 1""");
        assertThat(logs.read(grep("NEEDLE")).entries()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            %t [%p]:      | Asia/Shanghai    | 2025-12-31 20:00:00 CST [7]:                            | 2025-12-31T12:00:00Z
            [%p] %u %m    | Asia/Kathmandu   | [7] al 2025-12-31 17:45:00.250 +0545                    | 2025-12-31T12:00:00.250Z
            %s %m         | UTC              | 2025-01-01 00:00:00 UTC 2025-12-31 12:00:00.000 UTC     | 2025-12-31T12:00:00Z
            %n [%p]       | UTC              | 1767182400.125 [7]                                      | 2025-12-31T12:00:00.125Z
            %m            | america/new_york | 2025-11-02 01:30:00.000 EDT                             | 2025-11-02T05:30:00Z
            %m            | Europe/Berlin    | 2025-10-26 02:30:00.000 CEST                            | 2025-10-26T00:30:00Z
            %m            | Europe/Berlin    | 2025-10-26 02:30:00.000 CET                             | 2025-10-26T01:30:00Z
            %m            | America/New_York | 2025-11-02 01:30:00.000 EST                             | 2025-11-02T06:30:00Z
            [%p]          | UTC              | [7]                                                     | 2026-01-01T12:01:00Z
            """)
    void readsTheServersOwnPrefixAndZone(String prefix, String zone, String written, Instant time) throws IOException {
        logs.append("data/postgresql.conf", "log_line_prefix = '%s '\nlog_timezone = 'UTC'\n".formatted(prefix));
        logs.append("data/postgresql.auto.conf", "log_timezone = '%s'\n".formatted(zone));
        logs.append(POSTGRES, "%s ERROR:  at 2001-01-01 00:00:00\n%s STATEMENT:  b\n".formatted(written, written));

        assertThat(logs.read(newest(9)).entries()).map(LogEntry::time).containsExactly(time);
    }

    @Test
    void readsTheCollectorsCsvAndItsFormerFilesInAnotherDirectory() throws IOException {
        logs.append("data/postgresql.conf", "log_filename = 'pg-%Y%m%d.log'\n");
        logs.append("data/current_logfiles", "csvlog log/pg-20260101.csv\njsonlog log/pg-20260101.json\n");
        var forged = "x\n" + csv(0, "forged").replace("\"", "\"\"")
                + csv(0, "").replaceAll("\".*", "").strip();
        logs.append("data/log/pg-20251231.csv", csv(1, "yesterday"));
        logs.append("data/log/pg-20260101.csv", csv(2, forged) + csv(3, "say \"\"a, b\"\""));
        logs.append("data/log/pg-20260101.json", "{\"timestamp\":\"2026-01-01 12:00:03.000 UTC\"}\n");
        logs.append("data/log/unrelated.log", line(4, "LOG:  of another server"));

        var excerpt = logs.read(newest(9));

        assertThat(excerpt.entries())
                .map(LogEntry::time)
                .containsExactly(START.plusSeconds(1), START.plusSeconds(2), START.plusSeconds(3));
        assertThat(texts(excerpt).getLast())
                .isEqualTo("[7] al@shop 10.0.0.1:5 psql ERROR:  say \"a, b\"\nDETAIL:  more\nSTATEMENT:  SELECT\n\t1");
    }

    private static String csv(int second, String message) {
        return LogDirectory.stamp(START.plusSeconds(second))
                + ",\"al\",\"shop\",7,\"10.0.0.1:5\",6956.7,1,\"SELECT\",2026-01-01 11:00:00 UTC,3/2,0,ERROR,22012,\""
                + message + "\",\"more\",,,,,\"SELECT\n1\",,,\"psql\",\"client backend\",,-5\n";
    }

    @Test
    void readsTheCollectorsJson() throws IOException {
        logs.append("logs/postgresql-Thu.json", """
                {"timestamp":"2026-01-01 12:00:01.000 UTC","pid":7,"error_severity":"ERROR","message":"no","statement":"ALTER ROLE a\\nPASSWORD 'hush'"}
                """);

        assertThat(texts(logs.read(newest(9))))
                .containsExactly("[7] ERROR:  no\nSTATEMENT:  ALTER ROLE a\n\tPASSWORD ***");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'hush'", "\n\t'hush'", "$$a\n\thush$$"})
    void aPasswordIsNeitherShownNorFound(String literal) throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  statement: ALTER ROLE a PASSWORD " + literal));

        assertThat(texts(logs.read(newest(9)))).singleElement().asString().endsWith("***");
        assertThat(logs.read(grep("hush")).entries()).isEmpty();
        assertThat(logs.read(grep("wrong guess|\\*\\*\\*")).entries()).hasSize(1);
    }

    @Test
    void theAgentsLoginsToPgbouncerShowOnlyInASearch() throws IOException {
        logs.append(
                "pgbouncer/pgbouncer.log",
                line(1, "LOG C-0x55: pgbouncer/pgbouncer@unix(7):6432 pgbouncer access from unix socket")
                        + line(2, "LOG RELOAD command issued"));

        assertThat(texts(logs.read(newest(9)))).singleElement().asString().contains("RELOAD");
        assertThat(logs.read(grep("access from")).entries()).hasSize(1);
    }

    @Test
    void bytesThatAreNoUtf8AreReplaced() throws IOException {
        var file = logs.append(POSTGRES, "");
        Files.writeString(file, line(1, "LOG:  café") + line(2, "LOG:  next"), StandardCharsets.ISO_8859_1);

        assertThat(texts(logs.read(newest(9)))).containsExactly("[7] LOG:  caf\uFFFD", "[7] LOG:  next");
    }

    /** PostgreSQL indents the lines of a message, but not those of a user name in the prefix. */
    @ParameterizedTest
    @ValueSource(strings = {"1999", "2099"})
    void forgedTimestampsHideNoOtherEntry(String year) throws IOException {
        var forged = year + "-01-01 00:00:00.000 UTC [1] ";
        var text = new StringBuilder(line(1, "LOG:  before"));
        text.append(line(2, "LOG:  statement: " + ("\n\t" + forged + "LOG:  x").repeat(10_000)));
        text.repeat(line(3, "DETAIL:  \n" + forged + "\n" + forged + "FATAL:  no such role"), 5_000);
        logs.append(POSTGRES, text.append(line(4, "LOG:  after")));
        logs.append(AGENT, line(5, "agent"));

        assertThat(texts(logs.read(between(1, 1)))).containsExactly("[7] LOG:  before");
        assertThat(logs.read(between(2, 2)).entries()).hasSize(1);
        assertThat(texts(logs.read(newest(2)))).containsExactly("[7] LOG:  after", "[7] agent");
    }

    @ParameterizedTest
    @ValueSource(strings = {"xxxxxxx", "\n\tlines"})
    void aHugeEntryIsTruncatedAndItsNeighborsAreWhole(String piece) throws IOException {
        var start = logs.read(newest(0)).next();
        logs.append(POSTGRES, line(1, "LOG:  a") + line(2, "LOG:  huge" + piece.repeat(200_000)) + line(3, "LOG:  b"));

        for (var query : List.of(newest(9), newest(9).following(start))) {
            assertThat(logs.read(query).entries())
                    .map(
                            entry -> entry.text().substring(10, 11),
                            entry -> entry.text().length(),
                            LogEntry::truncated)
                    .containsExactly(
                            tuple("a", 11, false),
                            tuple("h", LogSearch.MOST_CHARS_OF_AN_ENTRY, true),
                            tuple("b", 11, false));
        }
        assertThat(logs.read(grep("absent")).gaps()).singleElement().asString().startsWith("only the first 32768");
    }

    @Test
    void anAnswerFitsItsTransportAndSaysWhatItLeftOut() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  " + "\u0001".repeat(30_000) + "x").repeat(60));

        var excerpt = logs.read(newest(200));

        assertThat(ProtocolJson.write(excerpt)).hasSizeBetween(1 << 20, 7 << 20);
        assertThat(excerpt.more()).isTrue();
        assertThat(excerpt.gaps()).singleElement().asString().startsWith("the answer is limited");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(.*a){30}b", "(a|aa)+b"})
    void anExpressionThatBacktracksEndsAndOtherEntriesAreStillSearched(String expression) throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  " + "a".repeat(30) + "b") + line(2, "LOG:  " + "a".repeat(30_000)));

        var excerpt = logs.read(grep("^.{10}a{30}b|" + expression));

        assertThat(excerpt.entries()).map(LogEntry::time).containsExactly(START.plusSeconds(1));
        assertThat(excerpt.gaps()).singleElement().asString().contains("too slow for 1 of");
    }

    @Test
    void anExpressionThatIsAlwaysTooSlowEndsTheSearch() throws IOException {
        logs.append(POSTGRES, line(1, "LOG:  " + "a".repeat(100)).repeat(1000));

        assertThat(logs.read(grep("(.*.){20}!")).gaps())
                .satisfiesExactly(
                        gap -> assertThat(gap).startsWith("the search took too long"),
                        gap -> assertThat(gap).contains("too slow for 10 of"));
    }

    @Test
    void readsOnlyWhatItNeedsOfALargeLog() throws IOException {
        writeLargeLog();
        var messages = new AtomicLong();
        logs.ticker = messages::incrementAndGet;

        assertThat(texts(logs.read(newest(1)))).containsExactly("[7] LOG:  99999");
        assertThat(messages.getAndSet(0)).isLessThan(10_000);
        assertThat(texts(logs.read(between(20_000, 20_001)))).containsExactly("[7] LOG:  20000", "[7] LOG:  20001");
        assertThat(messages.get()).isLessThan(25_000);
    }

    @Test
    void aSearchThatRunsOutOfTimeSaysFromWhereToContinue() throws IOException {
        writeLargeLog();
        var nanos = new AtomicLong();
        logs.ticker = () -> nanos.addAndGet(166_667);

        var excerpt = logs.read(grep(" \\d*0000$"));

        assertThat(texts(excerpt)).containsExactly("[7] LOG:  80000", "[7] LOG:  90000");
        assertThat(excerpt.gaps())
                .singleElement()
                .asString()
                .matches("the search took too long .* search again until 2026-01-02T07:2.*");
    }

    private void writeLargeLog() throws IOException {
        logs.now = START.plusSeconds(100_000);
        var text = new StringBuilder();
        IntStream.range(0, 100_000).forEach(second -> text.append(line(second, "LOG:  " + second)));
        logs.append(POSTGRES, text);
    }

    @Test
    void saysThatItCannotReadSyslog() throws IOException {
        logs.append("data/postgresql.conf", "log_destination = 'syslog'\n");

        assertThat(logs.read(newest(9)).gaps()).singleElement().asString().contains("syslog");
    }

    @Test
    void findsTheStderrOfAServerThatAnotherProgramHasStarted() throws Exception {
        var log = logs.append("elsewhere/deep/main.txt", line(1, "LOG:  adopted"));
        var server = new ProcessBuilder("sleep", "60")
                .directory(Files.createDirectory(logs.path.resolve("data")).toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        try {
            logs.append("data/postmaster.pid", server.pid() + "\n");

            assertThat(texts(logs.read(newest(9)))).containsExactly("[7] LOG:  adopted");
        } finally {
            server.destroy();
        }
    }
}
