package io.matriarch.simulator.history;

import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;

/**
 * Shows a listener each event once, when it became durable: one of an agent when etcd committed it, and not again when an orchestrator copies
 * it into the journal.
 */
public final class DecisionOrder implements History.Listener {

    private final History.Listener listener;
    private int copies;

    public DecisionOrder(History.Listener listener) {
        this.listener = listener;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.EventPersisted persisted) {
            if (copies > 0) {
                copies--;
                return;
            }
            copies = persisted.event() instanceof AgentDecisionsImported imported ? imported.events() : 0;
        }
        listener.on(atNanos, traceEvent);
        if (traceEvent instanceof TraceEvent.AgentDecided(var _, var entry)) {
            var writer = TraceEvent.AgentDecided.nameOf(entry.decider());
            entry.events()
                    .forEach(event ->
                            listener.on(atNanos, new TraceEvent.EventPersisted(TraceEvent.AGENTS, 0, writer, event)));
        }
    }
}
