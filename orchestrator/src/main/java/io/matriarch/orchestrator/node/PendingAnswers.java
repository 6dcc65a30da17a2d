package io.matriarch.orchestrator.node;

import akka.actor.typed.ActorRef;
import java.util.Optional;
import java.util.TreeMap;

/** The callers that wait for an agent's answers of one kind. */
final class PendingAnswers<T> {

    /** An agent of an earlier release never answers a query that it does not know. */
    private static final int MOST = 64;

    private final T unanswered;
    private final TreeMap<Long, ActorRef<T>> waiting = new TreeMap<>();
    private long asked;

    PendingAnswers(T unanswered) {
        this.unanswered = unanswered;
    }

    /** Returns the number of the query. */
    long add(ActorRef<T> replyTo) {
        waiting.put(++asked, replyTo);
        if (waiting.size() > MOST) {
            answer(waiting.firstKey(), unanswered);
        }
        return asked;
    }

    void answer(long number, T answer) {
        Optional.ofNullable(waiting.remove(number)).ifPresent(replyTo -> replyTo.tell(answer));
    }

    void abort() {
        waiting.values().forEach(replyTo -> replyTo.tell(unanswered));
        waiting.clear();
    }

    T unanswered() {
        return unanswered;
    }
}
