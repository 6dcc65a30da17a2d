/**
 * Explains incidents from the journal, and runs the failover policy on recorded or assumed observations. It changes no
 * cluster. Start with IncidentLog.
 */
@NullMarked
package io.matriarch.orchestrator.explain;

import org.jspecify.annotations.NullMarked;
