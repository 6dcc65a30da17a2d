/**
 * Assesses what would happen if a primary's host were lost, and what would prevent a failover or a restore. It changes
 * no cluster. Start with RiskAssessment.
 */
@NullMarked
package io.matriarch.orchestrator.risk;

import org.jspecify.annotations.NullMarked;
