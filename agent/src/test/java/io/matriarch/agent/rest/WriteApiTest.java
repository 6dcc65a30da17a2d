package io.matriarch.agent.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.RestReply;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.PatroniApi;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class WriteApiTest {

    private static final InstanceId FIRST = InstanceId.parse("pg-test-1");
    private static final String LOGIN =
            "Basic " + Base64.getEncoder().encodeToString("dba:s3cret".getBytes(StandardCharsets.UTF_8));
    private static final String SWITCHOVER = "{\"leader\": \"pg-test-1\"}";
    private static final RestReply STARTED =
            new RestReply(RestReply.Status.ACCEPTED, "", Optional.of(new OperationId("op-1")), Optional.of(FIRST));

    private final List<RestRequest> asked = new ArrayList<>();
    private final Queue<RestReply> replies = new ArrayDeque<>();
    private long nanos;

    private Answer switchover(Optional<String> login, boolean fromBrowser, String body) {
        var seen = AnswersTest.snapshot(PostgresReport.of(PostgresReport.ServerState.RUNNING), Optional.empty());
        var config = seen.config().with(new PatroniApi("dba", new Secret("s3cret"), List.of()));
        var enabled = new Snapshot(
                seen.report(),
                config,
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                0,
                seen.history(),
                0);
        Orchestrator orchestrator = (request, _) -> {
            asked.add(request);
            return replies.size() > 1 ? replies.remove() : replies.element();
        };
        return new WriteApi(
                        () -> Optional.of(enabled),
                        AnswersTest.NOBODY,
                        orchestrator,
                        () -> nanos,
                        time -> nanos += time.toNanos())
                .answer(new WriteApi.Call("POST", "/switchover", login, fromBrowser, body, Optional.empty()));
    }

    private Answer switchover(RestReply... answers) {
        replies.addAll(List.of(answers));
        return switchover(Optional.of(LOGIN), false, SWITCHOVER);
    }

    private static RestReply endedWith(InstanceId primary) {
        return new RestReply(RestReply.Status.ACCEPTED, "", Optional.empty(), Optional.of(primary));
    }

    @Test
    void passesNothingOnThatItRefuses() {
        assertThat(switchover(Optional.empty(), false, SWITCHOVER).status()).isEqualTo(401);
        assertThat(switchover(Optional.of("Basic ZGJhOg=="), false, SWITCHOVER).status())
                .isEqualTo(401);
        assertThat(switchover(Optional.of(LOGIN), true, SWITCHOVER).status()).isEqualTo(403);
        assertThat(switchover(Optional.of(LOGIN), false, SWITCHOVER + " ".repeat(WriteApi.LARGEST_BODY_BYTES))
                        .status())
                .isEqualTo(413);
        assertThat(asked).isEmpty();
    }

    @Test
    void waitsForTheEndAlsoWhileTheOrchestratorRestarts() {
        assertThat(switchover(
                        STARTED,
                        STARTED,
                        RestReply.of(RestReply.Status.UNAVAILABLE, ""),
                        endedWith(InstanceId.parse("pg-test-2"))))
                .isEqualTo(Answer.text(200, "Successfully switched over to \"pg-test-2\""));
        assertThat(asked).filteredOn(RestRequest.Maintain.class::isInstance).hasSize(1);
    }

    @Test
    void anAbortedSwitchoverIsAFailure() {
        assertThat(switchover(STARTED, endedWith(FIRST)).body()).contains("aborted");
    }

    @Test
    void oneThatDoesNotEndIsUnknown() {
        var answer = switchover(STARTED);
        assertThat(answer.status()).isEqualTo(503);
        assertThat(answer.body()).contains("status unknown", "op-1");
    }
}
