/** Which etcd each cluster declares and uses, and what {@code apply} may change of that. Knows no actor. Open {@link io.matriarch.dcs.internal.EtcdSettings} first. */
@NullMarked
package io.matriarch.dcs.internal;

import org.jspecify.annotations.NullMarked;
