/** How an orchestrator watches the leader keys of many clusters. It writes no key. Start with EtcdLeaderWatch. */
@NullMarked
package io.matriarch.etcd.watch;

import org.jspecify.annotations.NullMarked;
