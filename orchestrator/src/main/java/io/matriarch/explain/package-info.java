/**
 * Answers about a cluster's past and its next failure, as pure functions: incidents from events, decisions run again on their recorded
 * inputs, availability, and the risk from live observations. It has no policy of its own, and knows no Akka, HTTP or database. The public
 * records are the JSON of the API.
 *
 * <p>Start with {@link io.matriarch.explain.IncidentLog}.
 */
@NullMarked
package io.matriarch.explain;

import org.jspecify.annotations.NullMarked;
