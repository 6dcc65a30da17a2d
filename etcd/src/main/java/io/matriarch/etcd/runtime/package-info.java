/**
 * Small adapters to the JVM and the host that agent and orchestrator share: deadlines, sleeping, randomness, ports and
 * name lookups. It knows nothing of etcd. Start with Deadline.
 */
@NullMarked
package io.matriarch.etcd.runtime;

import org.jspecify.annotations.NullMarked;
