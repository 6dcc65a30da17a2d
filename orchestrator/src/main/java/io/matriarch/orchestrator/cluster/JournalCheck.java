package io.matriarch.orchestrator.cluster;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import io.matriarch.persistence.journal.JournalHead;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Polls the journal for the last sequence number of one cluster, outside its actor. Only one query runs at a time, to
 * spare a slow database.
 */
public final class JournalCheck {

    private static final Duration EVERY = Duration.ofSeconds(5);
    /** After this, a query counts as lost and is sent again. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** @param written the actor's own sequence number before the query */
    public record Head(long last, long written) {}

    private final ActorSystem<?> system;
    private final JournalHead journal;
    private final String persistenceId;
    private final Consumer<Head> listener;
    private volatile long written;
    private Optional<Cancellable> timer = Optional.empty();
    private boolean stopped;

    /** @param listener is called from any thread, and not if the journal does not answer */
    public JournalCheck(ActorSystem<?> system, JournalHead journal, String persistenceId, Consumer<Head> listener) {
        this.system = system;
        this.journal = journal;
        this.persistenceId = persistenceId;
        this.listener = listener;
    }

    public void start(long recovered) {
        written = recovered;
        askAfter(EVERY);
    }

    public void wrote(long sequence) {
        written = sequence;
    }

    public synchronized void stop() {
        stopped = true;
        timer.ifPresent(Cancellable::cancel);
    }

    private synchronized void askAfter(Duration delay) {
        if (!stopped) {
            timer.ifPresent(Cancellable::cancel);
            timer = Optional.of(system.scheduler().scheduleOnce(delay, this::ask, system.executionContext()));
        }
    }

    private void ask() {
        askAfter(TIMEOUT);
        var before = written;
        journal.ask(persistenceId, last -> {
            askAfter(EVERY);
            last.ifPresent(number -> listener.accept(new Head(number, before)));
        });
    }
}
