/**
 * What every feature decides with: its inputs, its answers, the contract of an operation and the admission table. It
 * knows no feature but the failover policy, and reaches the others through CommandDecider. Start with DecisionContext.
 */
@NullMarked
package io.matriarch.core.decision;

import org.jspecify.annotations.NullMarked;
