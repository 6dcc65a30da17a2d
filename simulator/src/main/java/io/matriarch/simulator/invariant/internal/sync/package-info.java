/** Checkers of the synchronous standbys. Open {@link WhatIsAcknowledgedIsHeld} first. */
@NullMarked
package io.matriarch.simulator.invariant.internal.sync;

import org.jspecify.annotations.NullMarked;
