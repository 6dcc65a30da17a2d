/**
 * The keys by which one process at a time decides for a cluster, and the log of what agents have decided. Start with
 * DeciderProtocol.
 */
@NullMarked
package io.matriarch.etcd.decider;

import org.jspecify.annotations.NullMarked;
