package io.matriarch.orchestrator.host;

import java.util.concurrent.Semaphore;

/**
 * What the API and the coordinator need beside the clusters.
 *
 * @param wakeUp released when an operator has ordered host maintenance
 */
public record HostAccess(HostPrograms programs, EtcdVoters etcds, Semaphore wakeUp) {}
