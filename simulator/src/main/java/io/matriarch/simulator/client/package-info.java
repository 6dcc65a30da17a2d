/**
 * Simulated clients that write throughout a trial and record the outcome of each write. They know only the members'
 * addresses, and find the primary by trying. Open Clients first.
 */
@NullMarked
package io.matriarch.simulator.client;

import org.jspecify.annotations.NullMarked;
