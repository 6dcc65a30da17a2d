/**
 * The REST port with Patroni's health checks, metrics and write requests, and requests to the REST ports of other
 * members. It answers from a Snapshot and does not know the agent's rules. Start with RestServer, then Answers.
 */
@NullMarked
package io.matriarch.agent.rest;

import org.jspecify.annotations.NullMarked;
