package io.matriarch.agent.rest;

import static io.matriarch.agent.rest.AnswersTest.server;
import static io.matriarch.agent.rest.AnswersTest.snapshot;
import static io.matriarch.protocol.report.PostgresReport.ServerRole.PRIMARY;
import static io.matriarch.protocol.report.PostgresReport.ServerRole.STANDBY;
import static io.matriarch.protocol.report.PostgresReport.ServerState.RUNNING;
import static io.matriarch.protocol.report.PostgresReport.ServerState.STOPPING;
import static io.matriarch.protocol.report.PostgresReport.ServerState.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.rules.NoHttps;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class PreviousAnswersTest {

    private static final SortedMap<String, Integer> OF_PRIMARY =
            new TreeMap<>(Map.of("/primary", 200, "/leader", 200, "/replica", 503));
    private static final SortedMap<String, Integer> OF_STANDBY =
            new TreeMap<>(Map.of("/primary", 503, "/leader", 503, "/replica", 200));
    private static final SortedMap<String, Integer> OF_STANDBY_LEADER =
            new TreeMap<>(Map.of("/primary", 503, "/leader", 200));
    private static final Optional<Long> NO_LEASE = Optional.empty();

    @Test
    void anotherLoadBalancersFiltersPassIfEachTagHas() {
        var recorded = new TreeMap<>(OF_STANDBY);
        recorded.put(PreviousAnswers.key("/replica", RestServer.query("tag_dc=a")), 200);
        recorded.put(PreviousAnswers.key("/replica", RestServer.query("lag=" + PreviousAnswers.LAG)), 200);
        var answers = PreviousAnswers.of(recorded, 100, NO_LEASE);

        assertThat(answers.to("/replica", RestServer.query("lag=100MB&tag_dc=a"), 1)
                        .map(Answer::status))
                .contains(200);
        assertThat(answers.to("/replica", RestServer.query("lag=100MB&tag_dc=b"), 1))
                .isEmpty();
    }

    @Test
    void thoseOfAPrimaryEndAtItsWriteDeadline() {
        var answers = PreviousAnswers.of(OF_PRIMARY, 100, Optional.of(70L));
        assertThat(status(answers, "/primary", 69)).contains(200);
        assertThat(status(answers, "/replica", 69)).contains(503);
        assertThat(status(answers, "/primary", 70)).isEmpty();
    }

    @Test
    void aPrimaryWithoutAWriteDeadlineHasNone() {
        assertThat(status(PreviousAnswers.of(OF_PRIMARY, 100, Optional.empty()), "/primary", 1))
                .isEmpty();
    }

    @Test
    void noneOutlastsTheLimit() {
        var ofStandby = PreviousAnswers.of(OF_STANDBY, 100, Optional.empty());
        assertThat(status(ofStandby, "/replica", 99)).contains(200);
        assertThat(status(ofStandby, "/replica", 100)).isEmpty();
        assertThat(status(PreviousAnswers.of(OF_PRIMARY, 100, Optional.of(500L)), "/primary", 100))
                .isEmpty();
    }

    @Test
    void aCheckWithOtherParametersIsNotAnswered() {
        assertThat(new PreviousAnswers(OF_STANDBY, 100).to("/replica", RestServer.query("lag=1MB"), 0))
                .isEmpty();
    }

    @Test
    void thoseOfAPrimaryAreSupersededByServerAndLeaseOrByItsEnd() {
        var answers = new PreviousAnswers(OF_PRIMARY, 100);
        assertThat(answers.areSupersededBy(snapshot(server(UNKNOWN, PRIMARY, false), Optional.of(1L))))
                .isFalse();
        assertThat(answers.areSupersededBy(snapshot(server(RUNNING, PRIMARY, false), NO_LEASE)))
                .isFalse();
        assertThat(answers.areSupersededBy(snapshot(server(RUNNING, PRIMARY, false), Optional.of(1L))))
                .isTrue();
        assertThat(answers.areSupersededBy(snapshot(server(STOPPING, PRIMARY, false), NO_LEASE)))
                .isTrue();
        assertThat(answers.areSupersededBy(snapshot(server(RUNNING, STANDBY, true), NO_LEASE)))
                .isTrue();
    }

    @Test
    void ofStandbysOnlyTheLeaderWaitsForALease() {
        var seen = snapshot(server(RUNNING, STANDBY, true), NO_LEASE);
        assertThat(new PreviousAnswers(OF_STANDBY, 100).areSupersededBy(seen)).isTrue();
        assertThat(new PreviousAnswers(OF_STANDBY_LEADER, 100).areSupersededBy(seen))
                .isFalse();
    }

    @Test
    void theAgentContinuesOnThePortThatWasBoundForItAndNeverReturnsToThem() throws IOException {
        var here = InetAddress.getLoopbackAddress();
        var next = RestServer.unbound(new PreviousAnswers(OF_PRIMARY, 100), NoHttps.configured(), () -> 0);
        InetSocketAddress address;
        try (var old = RestServer.forMetrics(here, 0, () -> "")) {
            address = new InetSocketAddress(here, old.port());
            assertThat(next.bindAhead(address)).isFalse();
        }
        assertThat(next.bindAhead(address)).isTrue();
        assertThat(primary(address)).isEqualTo(200);

        var unknown = Optional.of(snapshot(server(UNKNOWN, PRIMARY, false), NO_LEASE));
        var seen = new AtomicReference<>(unknown);
        try (var _ = RestServer.start(
                new InetSocketAddress(here, address.getPort()),
                NoHttps.configured(),
                seen::get,
                AnswersTest.NOBODY,
                () -> 0)) {
            assertThat(primary(address)).isEqualTo(200);
            seen.set(Optional.of(snapshot(server(STOPPING, PRIMARY, false), NO_LEASE)));
            assertThat(primary(address)).isEqualTo(503);
            seen.set(unknown);
            assertThat(primary(address)).isEqualTo(503);
        }
    }

    private static Optional<Integer> status(PreviousAnswers answers, String path, long now) {
        return answers.to(path, new TreeMap<>(), now).map(Answer::status);
    }

    private static int primary(InetSocketAddress agent) throws IOException {
        var url = URI.create("http://127.0.0.1:%d/primary".formatted(agent.getPort()))
                .toURL();
        var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
