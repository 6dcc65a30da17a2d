/**
 * What all sidecars share: the description of a program that runs beside PostgreSQL, the facts that it is derived from,
 * and the rules for restarting it. It starts no process. Start with Sidecar.
 */
@NullMarked
package io.matriarch.agent.sidecar;

import org.jspecify.annotations.NullMarked;
