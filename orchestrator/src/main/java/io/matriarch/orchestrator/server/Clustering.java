package io.matriarch.orchestrator.server;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.persistence.journal.JournalDatabase;

/** How an orchestrator becomes and stays a member of its Akka cluster. Close it after the actor system. */
interface Clustering extends AutoCloseable {

    static Clustering of(OrchestratorSettings settings, JournalDatabase journal) {
        return settings.seeds().isEmpty() || !settings.journal().canBeShared()
                ? new Single()
                : new SeveralOrchestrators(settings, journal.dataSource(), Ticker.system(), Pause.real());
    }

    /** Takes precedence over {@code matriarch-akka.conf}. */
    Config akkaConfig();

    ActorSystemSetup addTo(ActorSystemSetup setup);

    /** Starts to join or form the cluster; does not block. */
    void join(ActorSystem<?> system);

    /** Whether requests should be sent here rather than to another orchestrator; does not block. */
    boolean isServing();

    @Override
    void close();

    /** The only orchestrator of its journal. */
    final class Single implements Clustering {

        @Override
        public Config akkaConfig() {
            return ConfigFactory.empty();
        }

        @Override
        public ActorSystemSetup addTo(ActorSystemSetup setup) {
            return setup;
        }

        @Override
        public void join(ActorSystem<?> system) {
            var cluster = Cluster.get(system);
            cluster.manager().tell(Join.create(cluster.selfMember().address()));
        }

        @Override
        public boolean isServing() {
            return true;
        }

        @Override
        public void close() {}
    }
}
