/** Merges the logs of a cluster's members for the API. It keeps nothing between requests. Start with LogsResource. */
@NullMarked
package io.matriarch.orchestrator.logs;

import org.jspecify.annotations.NullMarked;
