/**
 * Runs the user's commands when PostgreSQL starts, stops or changes its role, as Patroni does. Start with
 * CallbackTrigger.
 */
@NullMarked
package io.matriarch.agent.callback;

import org.jspecify.annotations.NullMarked;
