/**
 * The credentials and URLs of a cluster's etcd, the timing of its lease, and a move to another etcd. The client is in
 * the module etcd. Start with EtcdAccess.
 */
@NullMarked
package io.matriarch.protocol.etcd;

import org.jspecify.annotations.NullMarked;
