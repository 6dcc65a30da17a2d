/**
 * The control channel: the unix socket on which orchestrators send messages to the agent and receive its reports. It
 * does not interpret them. Start with ControlServer.
 */
@NullMarked
package io.matriarch.agent.control;

import org.jspecify.annotations.NullMarked;
