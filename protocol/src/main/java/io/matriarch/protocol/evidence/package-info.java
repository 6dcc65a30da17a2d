/**
 * What a decision about the primary was based on, as events record it for explain and replay. Start with Evidence and
 * DecisionInputs.
 */
@NullMarked
package io.matriarch.protocol.evidence;

import org.jspecify.annotations.NullMarked;
