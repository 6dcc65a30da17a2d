package io.matriarch.orchestrator.node;

import io.matriarch.orchestrator.node.NodeConnector.Link;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.drain.Reconnection;
import java.util.Optional;

/** Sends queries to one agent, and matches its answers to the callers that wait. */
final class AgentQueries {

    private final PendingAnswers<DriftReport> drifts =
            new PendingAnswers<>(DriftReport.unknown("the leader's agent is unreachable"));
    private final PendingAnswers<Reconnection> reconnections =
            new PendingAnswers<>(Reconnection.unknown("its agent is unreachable"));
    private final PendingAnswers<BackupCatalog> catalogs =
            new PendingAnswers<>(BackupCatalog.unknown("its agent is unreachable"));

    void send(NodeCommand.Query query, Link link) {
        link.send(
                switch (query) {
                    case NodeCommand.FindDrift(var drops, var replyTo) ->
                        new ToAgent.FindDrift(
                                drifts.add(replyTo), Optional.of(drops).filter(some -> !some.isEmpty()));
                    case NodeCommand.ReadCatalog(var archivesFirst, var replyTo, var restore) ->
                        new ToAgent.ReadCatalog(catalogs.add(replyTo), archivesFirst, restore);
                    case NodeCommand.Reconnect(var replyTo) -> new ToAgent.Reconnect(reconnections.add(replyTo));
                });
    }

    /** Answers that the agent is unreachable. */
    void refuse(NodeCommand.Query query) {
        switch (query) {
            case NodeCommand.FindDrift find -> find.replyTo().tell(drifts.unanswered());
            case NodeCommand.ReadCatalog read -> read.replyTo().tell(catalogs.unanswered());
            case NodeCommand.Reconnect reconnect -> reconnect.replyTo().tell(reconnections.unanswered());
        }
    }

    void answer(long number, DriftReport drift) {
        drifts.answer(number, drift);
    }

    void answer(long number, Reconnection reconnection) {
        reconnections.answer(number, reconnection);
    }

    void answer(long number, BackupCatalog catalog) {
        catalogs.answer(number, catalog);
    }

    /** Answers all waiting callers that the agent is unreachable. */
    void abort() {
        drifts.abort();
        catalogs.abort();
        reconnections.abort();
    }
}
