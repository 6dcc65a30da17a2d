package io.matriarch.app.cli;

import static io.matriarch.orchestrator.http.TestApi.ONE;
import static io.matriarch.orchestrator.http.TestApi.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code logs} against the real HTTP server. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LogsCommandTest {

    private static final String HOSTILE =
            "a\u001b[2J\u009b\u202e\r2026-01-01T00:00:00.000Z  pg-test-1 agent forged\n\tb";

    private final TestApi api;

    private record Result(int exitCode, String out, String err) {}

    LogsCommandTest() throws Exception {
        api = TestApi.start();
    }

    @AfterAll
    void stop() {
        api.close();
    }

    private static LogExcerpt excerpt(int second, String text, boolean more) {
        var time = START.plusSeconds(second);
        var entry = new LogEntry(time, false, "postgres", "logs/postgresql.log", text, false);
        return new LogExcerpt(List.of(entry), more, List.of(), new LogBookmark(time, List.of()));
    }

    @Test
    void showsTextSafelyAndSaysWhatIsMissing() {
        api.inspector.answers = (member, _) -> member.equals(ONE) ? excerpt(1, HOSTILE, true) : "no route";

        assertThat(run("logs", "pg-test")).isEqualTo(new Result(1, """
                2026-01-01T00:00:01.000Z  pg-test-1 postgres   a?[2J??
                    2026-01-01T00:00:00.000Z  pg-test-1 agent forged
                        b
                """, """
                pg-test-2: cannot read its logs: no route
                older entries are not shown; raise --lines, or continue with --until 2026-01-01T00:00:01Z
                """));
    }

    @Test
    void jsonHasTheExactTextInOneLineOfAscii() throws Exception {
        api.inspector.answers = (_, _) -> excerpt(1, HOSTILE, false);

        var result = run("logs", "pg-test", "pg-test-2", "--output", "json");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).matches("[ -~]+\n");
        assertThat(WireJson.lenient().readTree(result.out()).path("text").asText())
                .isEqualTo(HOSTILE);
    }

    @Test
    void followsFromEachCursorAndNamesAnOutageOnce() {
        var calls = new AtomicInteger();
        api.inspector.answers = (_, asked) -> {
            var call = calls.incrementAndGet();
            var after = ((Inspection.Logs) asked).query().after();
            var second = after.map(read -> read.horizon().getEpochSecond() - START.getEpochSecond())
                            .orElse(0L)
                    + 1;
            return call == 2 || call == 3 ? "no route" : excerpt((int) second, "entry " + second, false);
        };

        var result = run("logs", "pg-test", "pg-test-1", "-f");

        assertThat(result.out().lines())
                .map(line -> line.substring(line.indexOf("entry")))
                .containsExactly("entry 1", "entry 2", "entry 3");
        assertThat(result.err().lines())
                .containsExactly("pg-test-1: cannot read its logs: no route", "pg-test-1 is no longer unreachable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--grep (", "--source kernel", "-n 5001", "--follow --until 1h", "--since soon"})
    void refusesBadOptions(String options) {
        assertThat(run(("logs pg-test " + options).split(" ", -1)).exitCode()).isEqualTo(2);
    }

    /** Its output is closed at the fifth pause, as by {@code head}. */
    private Result run(String... arguments) {
        var out = new StringWriter();
        var err = new StringWriter();
        var printer = new PrintWriter(out);
        var pauses = new AtomicInteger();
        var shell = new Shell(
                printer,
                new PrintWriter(err),
                Map.of("MATRIARCH_URL", api.url("").toString()),
                Ticker.system(),
                _ -> {
                    if (pauses.incrementAndGet() == 5) {
                        printer.close();
                    }
                });
        return new Result(Main.run(shell, arguments), out.toString(), err.toString());
    }
}
