/** Decides a move to another etcd (docs/etcd.md). The calls to etcd are in {@code io.matriarch.dcs}. Open {@link EtcdMoveOperation} first. */
@NullMarked
package io.matriarch.cluster.internal.etcd;

import org.jspecify.annotations.NullMarked;
