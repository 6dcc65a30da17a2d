/**
 * Stand-ins for thousands of agents in one JVM, for bench/fleet. They speak the agent protocol and hold real leader
 * keys, but run no PostgreSQL and share no logic with the agent, so they only put load on an orchestrator. Open
 * StandInFleet first.
 */
@NullMarked
package io.matriarch.simulator.standin;

import org.jspecify.annotations.NullMarked;
