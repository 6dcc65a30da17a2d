package io.matriarch.etcd.client;

import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Carries out the steps of a protocol in etcd without blocking its caller. */
public interface EtcdCaller {

    /** Returns at once; {@code done} is called exactly once, from any thread, within about {@code patience}. */
    <R> void call(EtcdStep<R> step, Duration timeout, Consumer<R> done);

    /** Calls {@code changed}, from any thread, soon after one of the keys changes. A change can be missed, so poll as well. */
    Watch watch(List<String> keys, Runnable changed);

    /** A stream of changes. */
    interface Watch extends AutoCloseable {
        /** A stream with this many unanswered progress requests counts as dead. */
        int MOST_UNANSWERED = 2;

        /** Opens the stream if there is none or it has failed. To be called after each poll that etcd has answered. */
        void keepOpen();

        @Override
        void close();
    }

    /** The callers of an orchestrator, whose clusters may use different etcds. */
    @FunctionalInterface
    interface Source {
        /** @param declaredEndpoints as in {@code LeaderWatch.watch} */
        EtcdCaller of(List<String> declaredEndpoints);

        /** For the etcd that {@code settings} name, which may be external. */
        default EtcdCaller of(ClusterName cluster, ClusterSettings settings) {
            return of(settings.etcdEndpoints());
        }

        /** Does {@code work} in an external etcd, with credentials that are not stored yet. */
        default <T> T trying(List<String> endpoints, EtcdAccess access, Function<EtcdCaller, T> work) {
            return work.apply(of(endpoints));
        }
    }
}
