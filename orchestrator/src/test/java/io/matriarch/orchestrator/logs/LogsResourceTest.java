package io.matriarch.orchestrator.logs;

import static io.matriarch.orchestrator.http.TestApi.ONE;
import static io.matriarch.orchestrator.http.TestApi.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.http.TestApi;
import io.matriarch.orchestrator.logs.LogsBody.Entry;
import io.matriarch.orchestrator.logs.LogsBody.Note;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.inspection.Inspection;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LogsResourceTest {

    private static final String PATH = "/v1/clusters/pg-test/logs?";
    private static final String ADMIN = "Bearer the-configured-token";
    private static final Instant NOW = START.plusSeconds(7200);

    private final TestApi api = TestApi.withToken("the-configured-token");

    LogsResourceTest() throws Exception {
        api.setNow(NOW);
    }

    @BeforeEach
    void answer() {
        api.inspector.asked.clear();
        api.inspector.answers = (member, _) -> member.equals(ONE) ? excerpt(1, 4) : excerpt(2, 3);
    }

    @AfterAll
    void stop() {
        api.close();
    }

    private static LogExcerpt excerpt(int... seconds) {
        var entries = IntStream.of(seconds)
                .mapToObj(second ->
                        new LogEntry(START.plusSeconds(second), false, "agent", "a.log", "at " + second, false))
                .toList();
        return new LogExcerpt(entries, false, List.of(), new LogBookmark(START, List.of(new Mark(1, seconds[0], 1))));
    }

    private LogsBody get(String query) throws Exception {
        var reply = api.get(PATH + query, "Authorization", ADMIN);
        assertThat(reply.status()).isEqualTo(200);
        return WireJson.lenient().treeToValue(reply.json(), LogsBody.class);
    }

    private List<LogQuery> lastAsked() {
        return api.inspector.asked.subList(api.inspector.asked.size() - 2, api.inspector.asked.size()).stream()
                .map(asked -> ((Inspection.Logs) asked).query())
                .toList();
    }

    @Test
    void mergesByTimeAndKeepsTheNewest() throws Exception {
        var sequence = api.clusters.sequence(TestApi.CLUSTER);

        assertThat(get("").more()).isFalse();
        var body = get("lines=3&since=2h&grep=at&source=agent,postgres");

        assertThat(body.entries())
                .map(entry -> entry.instance() + " " + entry.text())
                .containsExactly("pg-test-2 at 2", "pg-test-2 at 3", "pg-test-1 at 4");
        assertThat(body.more()).isTrue();
        assertThat(lastAsked())
                .containsOnly(new LogQuery(
                        Optional.of(START),
                        Optional.empty(),
                        Optional.of("at"),
                        List.of("agent", "postgres"),
                        3,
                        Optional.empty()));
        assertThat(api.clusters.sequence(TestApi.CLUSTER)).isEqualTo(sequence);
    }

    @Test
    void aCursorGivesEachMemberItsBookmarkAndNothingIsCut() throws Exception {
        var body = get("lines=2&cursor=" + get("").cursor().orElseThrow());

        assertThat(body.entries()).hasSize(4);
        assertThat(lastAsked())
                .map(query -> query.after().orElseThrow())
                .containsExactly(excerpt(1).next(), excerpt(2).next());
    }

    @Test
    void anUnreachableMemberIsNamedAndKeepsItsPlace() throws Exception {
        var cursor = get("").cursor().orElseThrow();
        api.inspector.answers = (member, _) -> member.equals(ONE) ? excerpt(5) : "no route";

        var body = get("cursor=" + cursor);

        assertThat(body.entries()).map(Entry::text).containsExactly("at 5");
        assertThat(body.notes())
                .containsExactly(new Note("pg-test-2", "unreachable", "cannot read its logs: no route"));
        get("cursor=" + body.cursor().orElseThrow());
        assertThat(lastAsked().getLast().after()).contains(excerpt(2).next());

        get("cursor=" + get("").cursor().orElseThrow());
        assertThat(lastAsked().getLast().after()).contains(new LogBookmark(NOW, List.of()));
    }

    @Test
    void asksOnlyTheMemberThatIsNamed() throws Exception {
        assertThat(get("instance=pg-test-2").entries()).map(Entry::instance).containsOnly("pg-test-2");
        assertThat(api.inspector.asked).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "grep=%28,400",
        "source=kernel,400",
        "lines=5001,400",
        "since=soon,400",
        "cursor=..%2Fsecrets,400",
        "cursor=AQAAAAAA&until=1h,400",
        "instance=x,400",
        "instance=pg-test-9,404",
        "instance=pg-other-1,404"
    })
    void refusesABadRequestBeforeItAsksAHost(String query, int status) throws Exception {
        assertThat(api.get(PATH + query, "Authorization", ADMIN).status()).isEqualTo(status);
        assertThat(api.inspector.asked).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"viewer,pg-test,403", "operator,pg-test,403", "admin,pg-other,403", "admin,pg-test,200"})
    void onlyAnAdminOfTheClusterMayRead(String role, String cluster, int status) throws Exception {
        var request = "{\"name\":\"%1$s-%2$s\",\"role\":\"%1$s\",\"clusters\":[\"%2$s\"]}".formatted(role, cluster);
        var token = api.post("/v1/tokens", request, "Authorization", ADMIN)
                .json()
                .path("token")
                .asText();

        assertThat(api.get(PATH, "Authorization", "Bearer " + token).status()).isEqualTo(status);
        assertThat(api.inspector.asked).hasSize(status == 200 ? 2 : 0);
    }
}
