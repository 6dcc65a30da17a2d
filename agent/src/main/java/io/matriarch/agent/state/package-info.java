/**
 * The immutable values of the agent's rules: their inputs, their actions, and the parts of their state. They know
 * neither the rules nor the process. Start with Input and Action.
 */
@NullMarked
package io.matriarch.agent.state;

import org.jspecify.annotations.NullMarked;
