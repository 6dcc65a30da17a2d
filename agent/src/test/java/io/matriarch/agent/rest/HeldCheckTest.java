package io.matriarch.agent.rest;

import static io.matriarch.agent.rest.AnswersTest.NOBODY;
import static io.matriarch.agent.rest.AnswersTest.NOW;
import static io.matriarch.agent.rest.AnswersTest.leader;
import static io.matriarch.agent.rest.AnswersTest.replica;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.matriarch.agent.rules.NoHttps;
import io.matriarch.core.time.Ticker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldCheckTest {

    private long nanos;
    private final HeldCheck checks = new HeldCheck(new RoleChanges(), new ServiceUse(() -> nanos));

    @ParameterizedTest
    @CsvSource({"DOWN,0,true", "NOLB,0,true", "NOLB,1,false", "NOLB,10,false", "NOLB 1/2,0,false", "UP,0,false"})
    void holdsAFailureOnlyOfAServerThatHasNoSessionAndGetsNone(String state, int sessions, boolean isHeld) {
        assertThat(holds("/primary", state, sessions + "/20", "none", false)).isEqualTo(isHeld);
    }

    @ParameterizedTest
    @CsvSource({
        "/replica,         UP,     0/0, none,  true,  true",
        "/replica,         UP,     0/0, none,  false, false",
        "/replica,         UP,     0/1, none,  true,  false",
        "/replica,         UP,     0/0, maybe, true,  false",
        "/replica,         UP 1/2, 0/0, none,  true,  false",
        "/replica,         DOWN,   0/0, none,  true,  false",
        "/replica,         NOLB,   0/0, none,  true,  false",
        "/replica?lag=1MB, UP,     0/0, none,  true,  false",
        "/replica,         DOWN,   0/0, maybe, false, false",
        "/pooled/replica,  NOLB,   0/0, maybe, false, false",
        "/sync,            DOWN,   0/0, none,  false, false"
    })
    void holdsASuccessOnlyIfItIsNoNewsToAnIdleService(
            String target, String state, String sessions, String oldWorkers, boolean passes, boolean isHeld) {
        assertThat(holdsWithoutSessionsAfter(0, target)).isFalse();
        nanos += Duration.ofSeconds(61).toNanos();

        assertThat(holds(target, state, sessions, oldWorkers, passes)).isEqualTo(isHeld);
    }

    @Test
    void oneSessionEndsTheHoldingOfItsServiceForAMinute() {
        holdsWithoutSessionsAfter(0, "/replica");
        holdsWithoutSessionsAfter(0, "/read-only");
        assertThat(holdsWithoutSessionsAfter(61, "/replica")).isTrue();

        holds("/replica", "UP", "0/1", "none", true);

        assertThat(holdsWithoutSessionsAfter(0, "/read-only")).isTrue();
        assertThat(holdsWithoutSessionsAfter(59, "/replica")).isFalse();
        assertThat(holdsWithoutSessionsAfter(2, "/replica")).isTrue();
    }

    @Test
    void aCheckWithoutASessionCountKeepsItsServiceInUse() {
        holdsWithoutSessionsAfter(0, "/replica");
        assertThat(holdsWithoutSessionsAfter(61, "/replica")).isTrue();

        assertThat(checks.secondsToHold("/replica", Headers.of(), true)).isEmpty();

        assertThat(holdsWithoutSessionsAfter(59, "/replica")).isFalse();
    }

    @Test
    void holdsAFailingCheckOfAServerThatIsDownUntilItLeads() throws Exception {
        var seen = new AtomicReference<>(replica(true));
        var asked = new Semaphore(0);
        Ticker clock = () -> {
            asked.release();
            return NOW;
        };
        try (var server = RestServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        NoHttps.configured(),
                        () -> Optional.ofNullable(seen.get()),
                        NOBODY,
                        clock);
                var client = HttpClient.newHttpClient()) {
            server.snapshotChanged();
            var check = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/primary"))
                    .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                    .header("Prefer", "wait=10");
            var up = check.copy().header("X-Haproxy-Server-State", "UP 1/2; name=a");
            assertThat(client.send(up.build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(503);
            var readsOfAnAnswer = asked.drainPermits();

            var held = client.sendAsync(
                    check.header("X-Haproxy-Server-State", "DOWN; name=a").build(),
                    HttpResponse.BodyHandlers.discarding());
            asked.acquire(readsOfAnAnswer);
            seen.set(leader());
            server.snapshotChanged();

            assertThat(held.get(8, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void wakesHeldChecksOnlyForAChangeOfRoleAndHoldsNoneOnceClosed() {
        var changes = new RoleChanges();
        changes.consider(replica(true));
        var held = changes.next();
        changes.consider(replica(true));
        assertThat(held.getCount()).isOne();

        changes.close();
        assertThat(held.getCount()).isZero();
        changes.consider(leader());
        assertThat(changes.next().getCount()).isZero();
    }

    private boolean holdsWithoutSessionsAfter(int seconds, String target) {
        nanos += Duration.ofSeconds(seconds).toNanos();
        return holds(target, "UP", "0/0", "none", true);
    }

    private boolean holds(String target, String state, String sessions, String oldWorkers, boolean passes) {
        var request = Headers.of(
                "Prefer",
                "wait=3",
                "X-Old-Workers",
                oldWorkers,
                "X-Haproxy-Server-State",
                "%s; name=pg-test-primary/pg-test-2; weight=100/100; scur=%s; qcur=0".formatted(state, sessions));
        return checks.secondsToHold(target, request, passes).isPresent();
    }
}
