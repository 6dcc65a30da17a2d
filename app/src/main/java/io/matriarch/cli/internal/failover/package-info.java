/**
 * The commands {@code failover}, {@code switchover}, {@code pause}, {@code resume} and {@code reinit}. Open {@link FailoverCommand}
 * first.
 */
@NullMarked
package io.matriarch.cli.internal.failover;

import org.jspecify.annotations.NullMarked;
