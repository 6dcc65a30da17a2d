/**
 * The members and users of an etcd, and the files of their logins (ADR 59). Knows nothing of hosts or inventories. Open
 * {@link io.matriarch.lease.internal.admin.ClusterLogin} first.
 */
@NullMarked
package io.matriarch.lease.internal.admin;

import org.jspecify.annotations.NullMarked;
