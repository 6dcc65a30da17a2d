package io.matriarch.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestOrchestrator;
import io.matriarch.app.testing.UnmanagedJournal;
import io.matriarch.app.testing.WebhookReceiver;
import io.matriarch.simulator.lab.LabNetwork;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Webhooks from two orchestrators that share a PostgreSQL journal. Needs root. */
@Timeout(600)
final class SharedWebhooksSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxwh", "10.97.41");
    private static final String JOURNAL = "journal";

    @Test
    void oneOrchestratorSendsAndTheOtherGoesOnFromItsOffset() throws Exception {
        try (var rig = new OrchestratorsLab(NET);
                var receiver = new WebhookReceiver(NET)) {
            var journal = UnmanagedJournal.start(NET, rig.workplace.root().resolve(JOURNAL), JOURNAL);
            rig.moveJournalTo(journal, JOURNAL);
            rig.configure(2, journal, JOURNAL, receiver.setting("cluster"));
            rig.startAll();

            rig.nodes().forEach(node -> pauseAndResume(rig, node));
            rig.await("four events", () -> receiver.sequences().size() >= 4);
            var first = sender(rig, receiver);
            assertThat(receiver.deliveries())
                    .hasSize(4)
                    .map(WebhookReceiver.Delivery::from)
                    .containsOnly(first.machine().address());

            replace(rig, receiver, first, false);
            rig.startAll();
            replace(rig, receiver, rig.other(first), true);

            var journalled = first.api().events(1).events().stream()
                    .filter(event -> event.get("type").asText().matches("cluster-(paused|resumed)"))
                    .map(event -> event.get("sequence").asLong())
                    .toList();
            assertThat(receiver.deliveries())
                    .allMatch(WebhookReceiver.Delivery::signed)
                    .map(WebhookReceiver.Delivery::sequence)
                    .isEqualTo(journalled);
        }
    }

    /** Ends {@code sender} while it waits for an answer. */
    private static void replace(
            OrchestratorsLab rig, WebhookReceiver receiver, TestOrchestrator sender, boolean gracefully)
            throws InterruptedException {
        var delivered = receiver.sequences().size();
        var unanswered = receiver.unanswered();
        receiver.hang(true);
        pauseAndResume(rig, sender);
        rig.await("an unanswered request", () -> receiver.unanswered() > unanswered);
        receiver.hang(false);
        var start = rig.time.ticker().nanos();
        if (gracefully) {
            sender.terminate();
        } else {
            sender.kill();
        }
        rig.await("the events that were waiting", () -> receiver.sequences().size() >= delivered + 2);
        System.out.printf(
                "webhooks resumed %d ms after %s%n",
                (rig.time.ticker().nanos() - start) / 1_000_000, gracefully ? "SIGTERM" : "SIGKILL");
        assertThat(sender(rig, receiver)).isEqualTo(rig.other(sender));
        assertThat(sender.awaitExit(Duration.ofSeconds(30))).isPresent();
    }

    private static TestOrchestrator sender(OrchestratorsLab rig, WebhookReceiver receiver) {
        var from = receiver.deliveries().getLast().from();
        return rig.nodes().stream()
                .filter(node -> node.machine().address().equals(from))
                .findFirst()
                .orElseThrow();
    }

    private static void pauseAndResume(OrchestratorsLab rig, TestOrchestrator node) {
        for (var command : List.of("pause", "resume")) {
            var result = rig.matriarch(List.of(node), command, rig.lab.cluster().value());
            assertThat(result.exitCode()).as(result.err()).isZero();
        }
    }
}
