/**
 * Users' commands that run on the host when PostgreSQL starts, stops or changes its role, as Patroni's callbacks do. Nothing waits for them.
 * Start with {@link io.matriarch.agent.callback.CallbackTrigger}.
 */
@NullMarked
package io.matriarch.agent.callback;

import org.jspecify.annotations.NullMarked;
