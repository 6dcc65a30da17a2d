/**
 * Builds an orchestrator from its configuration, starts it, and keeps it a member of its Akka cluster. No other package
 * may depend on this one. Start with Server, then Orchestrator.
 */
@NullMarked
package io.matriarch.orchestrator.server;

import org.jspecify.annotations.NullMarked;
