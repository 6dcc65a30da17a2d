/**
 * Stand-ins for agents, thousands in one JVM, for {@code bench/fleet}. They speak the agent protocol and hold real leader keys in etcd, but run
 * no PostgreSQL and share no logic with the real agent: they load an orchestrator and prove nothing about agents.
 *
 * <p>Knows no SSH: the benchmark puts a server in front. Open {@link io.matriarch.simulator.standin.StandInFleet} first.
 */
@NullMarked
package io.matriarch.simulator.standin;

import org.jspecify.annotations.NullMarked;
