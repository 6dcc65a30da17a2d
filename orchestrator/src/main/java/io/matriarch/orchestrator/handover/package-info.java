/**
 * The work on the hosts for adopt and release: surveys running servers, checks them against the inventory, and runs
 * each step. It knows SSH only as HandoverHosts. Start with SurveyingPlanner, then HandoverSteps.
 */
@NullMarked
package io.matriarch.orchestrator.handover;

import org.jspecify.annotations.NullMarked;
