/** Changing the etcd of a running cluster (ADR 45). Knows nothing of PostgreSQL. Open {@link io.matriarch.lease.internal.EtcdFollower} first. */
@NullMarked
package io.matriarch.lease.internal;

import org.jspecify.annotations.NullMarked;
