package io.matriarch.simulator.runtime;

import akka.actor.ActorRef;
import akka.actor.setup.Setup;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where the plugins of an actor system find the database of the trial that is running. */
final class TrialSetup extends Setup {

    private final Map<String, VirtualDatabase> byPersistenceId = new TreeMap<>();
    private @Nullable VirtualDatabase database;
    private @Nullable ActorRef journal;
    private @Nullable ActorRef snapshots;

    /** Makes a plugin fail with {@link Renewed}, so that it restarts without state. */
    enum Renew {
        RENEW
    }

    /** Not a real failure: Akka restarts an actor only after an exception. */
    static final class Renewed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Renewed() {
            super("a new trial begins", null, false, false);
        }
    }

    VirtualDatabase database(String persistenceId) {
        return Objects.requireNonNull(
                byPersistenceId.getOrDefault(persistenceId, database), "the trial has no database");
    }

    void use(VirtualDatabase next) {
        database = next;
    }

    void use(String persistenceId, VirtualDatabase own) {
        byPersistenceId.put(persistenceId, own);
        use(own);
    }

    void journalIs(ActorRef actor) {
        journal = actor;
    }

    void snapshotsAre(ActorRef actor) {
        snapshots = actor;
    }

    /** Restarts the plugins if the last trial may have left circuit breaker state or pending replies. */
    void renewPlugins() {
        var untouched = byPersistenceId.values().stream().allMatch(VirtualDatabase::leavesNoTrace);
        byPersistenceId.clear();
        if (database == null || (untouched && database.leavesNoTrace())) {
            return;
        }
        if (journal != null) {
            journal.tell(Renew.RENEW, ActorRef.noSender());
        }
        if (snapshots != null) {
            snapshots.tell(Renew.RENEW, ActorRef.noSender());
        }
    }
}
