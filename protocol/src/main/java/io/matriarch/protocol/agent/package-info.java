/**
 * The messages between an agent and the orchestrator, or an agent that decides in its place. An agent of the previous
 * release has to be able to read them. Start with ToAgent and Assignment.
 */
@NullMarked
package io.matriarch.protocol.agent;

import org.jspecify.annotations.NullMarked;
