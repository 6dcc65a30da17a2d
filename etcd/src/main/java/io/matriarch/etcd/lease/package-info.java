/**
 * The leader key, the epoch key and the member keys: who may acquire them, and how they are renewed. The rules are
 * pure, so the simulator runs them too. Start with LeaderLease and LeadershipRule.
 */
@NullMarked
package io.matriarch.etcd.lease;

import org.jspecify.annotations.NullMarked;
