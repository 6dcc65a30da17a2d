/**
 * The API's resources that show clusters and start, preview, schedule or abort their operations. The cluster's actor
 * decides whether a command is accepted. Start with CommandResource.
 */
@NullMarked
package io.matriarch.orchestrator.operation;

import org.jspecify.annotations.NullMarked;
