/** Checks etcd, and plans its installation, its certificates and changes of its members. Open {@link EtcdPlanner} first. */
@NullMarked
package io.matriarch.host.internal.etcd;

import org.jspecify.annotations.NullMarked;
