/**
 * The programs around PostgreSQL on a node: balancer, pooler and the like. What each shall be is a pure function of what the agent
 * knows; a keeper makes it so, and keeps it so.
 *
 * <p>Nothing here may touch PostgreSQL's data or hold up the agent: a program that crashes, hangs or refuses its configuration is
 * reported, and tried again. May not know the agent's decider. Open {@link io.matriarch.agent.sidecar.Entourage} first.
 */
@NullMarked
package io.matriarch.agent.sidecar;

import org.jspecify.annotations.NullMarked;
