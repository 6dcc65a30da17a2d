/** What other modules need of the failover policy. Pure. Open {@link io.matriarch.failover.internal.FailoverDelay} first. */
@NullMarked
package io.matriarch.failover.internal;

import org.jspecify.annotations.NullMarked;
