package io.matriarch.agent.drain;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.drain.ClientsReport.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrainAttemptsTest {

    /** A transaction, in seconds from the start of the drain. */
    private record Span(int from, int to, boolean pooled) {}

    @Test
    void clientsAreHeldUntilTheRunningTransactionsHaveEnded() {
        assertThat(run(true, new Span(-1, 2, true), new Span(-1, 4, false))).isEqualTo("##### DRAINED []");
    }

    @Test
    void aDirectTransactionThatBeginsLaterIsNotWaitedFor() {
        assertThat(run(true, new Span(1, 99, false))).isEqualTo("## DRAINED []");
    }

    @Test
    void clientsGoOnAfterATryUntilItsObstacleHasEnded() {
        assertThat(run(true, new Span(0, 12, true))).isEqualTo("#####.......## DRAINED []");
    }

    @Test
    void theThirdTryIsTheLast() {
        Span[] spans = {new Span(0, 7, true), new Span(9, 17, true), new Span(19, 27, true)};

        assertThat(run(true, spans)).isEqualTo("#####.....#####.....###### OVERDUE [from 19]");
        assertThat(run(false, spans)).isEqualTo("#####.....#####.....#####. OVERDUE [from 19]");
    }

    @Test
    void anOldTransactionStallsNobodyAndAloneIsEnded() {
        Span[] spans = {new Span(-60, 99, true), new Span(29, 32, true)};

        assertThat(run(true, spans)).isEqualTo(".".repeat(30) + "### OVERDUE [from -60]");
        assertThat(run(false, spans)).isEqualTo(".".repeat(31) + " OVERDUE [from -60]");
    }

    @Test
    void aServerOrPoolerThatDoesNotAnswerIsNotDrained() {
        var tries = new DrainAttempts(Duration.ofSeconds(5), true, false);
        for (var second = 0; second < 3; second++) {
            tries.advance(new DrainAttempts.Sample(Optional.empty(), OptionalInt.of(0)), Duration.ofSeconds(second));
            tries.advance(
                    new DrainAttempts.Sample(Optional.of(List.of()), OptionalInt.empty()), Duration.ofSeconds(second));
        }

        assertThat(tries.phase()).isEqualTo(Phase.DRAINING);
    }

    @Test
    void aSessionIsClosedAfterTheTransactionThatItBeganDuringTheTry() {
        assertThat(withSessions(true, new Span(-1, 2, true), new Span(1, 5, true)))
                .isEqualTo("##xxxx DRAINED []");
    }

    @Test
    void aSessionThatStaysBusyIsNamed() {
        Span[] spans = {new Span(-1, 2, true), new Span(1, 99, true)};

        assertThat(withSessions(true, spans)).isEqualTo("##xxxxxx OVERDUE [from 1]");
        assertThat(withSessions(false, spans)).isEqualTo("##xxxxx. OVERDUE [from 1]");
    }

    @Test
    void aServerThatStopsAnsweringWhileSessionsAreClosedIsNotDrained() {
        var tries = new DrainAttempts(Duration.ofSeconds(5), false, true);
        for (var second = 0; second < 7; second++) {
            var open = second < 2 ? Optional.of(List.<OpenTransaction>of()) : Optional.<List<OpenTransaction>>empty();
            tries.advance(new DrainAttempts.Sample(open, OptionalInt.of(0)), Duration.ofSeconds(second));
        }

        assertThat(tries.phase()).isEqualTo(Phase.OVERDUE);
    }

    @Test
    void noSessionIsClosedBeforeTheLastTry() {
        assertThat(withSessions(true, new Span(0, 12, true))).isEqualTo("#####.......#xx DRAINED []");
        assertThat(withSessions(false, new Span(-60, 99, true))).isEqualTo(".".repeat(31) + " OVERDUE [from -60]");
    }

    @Test
    void sessionsEndTheirTransactionsBesideOneThatIsGivenUp() {
        assertThat(withSessions(true, new Span(-60, 99, true), new Span(31, 34, true)))
                .isEqualTo(".".repeat(30) + "#xxxx OVERDUE [from -60]");
    }

    private static String run(boolean mayTerminate, Span... spans) {
        return run(new DrainAttempts(Duration.ofSeconds(5), mayTerminate, false), false, spans);
    }

    private static String withSessions(boolean mayTerminate, Span... spans) {
        return run(new DrainAttempts(Duration.ofSeconds(5), mayTerminate, true), true, spans);
    }

    /** One character a second: # while clients are held, and x while sessions are closed too. */
    private static String run(DrainAttempts tries, boolean inSessions, Span... spans) {
        var held = new StringBuilder();
        while (tries.phase() == Phase.DRAINING && held.length() < 60) {
            var now = held.length();
            var open = Stream.of(spans)
                    .filter(span -> span.from() <= now && now < span.to())
                    .map(span -> new OpenTransaction(
                            "from " + span.from(), Duration.ofSeconds(now - span.from()), span.pooled()))
                    .toList();
            var pooled = inSessions
                    ? 0
                    : (int) open.stream().filter(OpenTransaction::local).count();
            tries.advance(new DrainAttempts.Sample(Optional.of(open), OptionalInt.of(pooled)), Duration.ofSeconds(now));
            held.append(!tries.holds() ? '.' : tries.closingSince().isPresent() ? 'x' : '#');
        }
        return "%s %s %s".formatted(held, tries.phase(), tries.awaited());
    }
}
