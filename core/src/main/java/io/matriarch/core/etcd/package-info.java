/**
 * The move of a cluster's keys to another etcd, as an operation. It has no etcd client. Start with EtcdMoveOperation.
 */
@NullMarked
package io.matriarch.core.etcd;

import org.jspecify.annotations.NullMarked;
