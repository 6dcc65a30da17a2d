/**
 * What the agent does next, as a pure function of its state, one input and the time. Nothing here reads a clock, a file
 * or the network, so the simulator runs it unchanged. Start with AgentDecider.
 */
@NullMarked
package io.matriarch.agent.rules;

import org.jspecify.annotations.NullMarked;
