/** Answers inspections, on a socket of the agent or in a process of its own. It shares no thread or connection with the agent's loop. Start with Inspections. */
@NullMarked
package io.matriarch.agent.inspection;

import org.jspecify.annotations.NullMarked;
