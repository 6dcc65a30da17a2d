/**
 * Determines which etcd each cluster uses, holds the clients for it, and moves a cluster to another etcd. Start with
 * EtcdSettings.
 */
@NullMarked
package io.matriarch.orchestrator.etcd;

import org.jspecify.annotations.NullMarked;
