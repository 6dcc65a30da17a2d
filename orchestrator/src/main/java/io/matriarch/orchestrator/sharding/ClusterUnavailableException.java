package io.matriarch.orchestrator.sharding;

import java.util.concurrent.TimeoutException;

/** A cluster's actor did not respond in time, and the command has certainly not reached it. */
public final class ClusterUnavailableException extends TimeoutException {

    ClusterUnavailableException(String cluster) {
        super("no orchestrator has responded for cluster %s in time; the command was not executed".formatted(cluster));
    }
}
