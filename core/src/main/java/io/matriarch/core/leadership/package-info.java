/**
 * Carries out a change of primary: bootstrap, failover and switchover. The failover policy decides whether one is
 * needed. Start with ChangeProgress.
 */
@NullMarked
package io.matriarch.core.leadership;

import org.jspecify.annotations.NullMarked;
