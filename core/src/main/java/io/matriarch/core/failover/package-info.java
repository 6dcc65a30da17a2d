/**
 * The failover policy: whether the primary has failed, whether it is fenced, and which standby may replace it. It knows
 * no command and no other operation. Start with FailoverPolicy.
 */
@NullMarked
package io.matriarch.core.failover;

import org.jspecify.annotations.NullMarked;
