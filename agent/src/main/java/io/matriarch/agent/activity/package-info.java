/** Reads what runs and waits in PostgreSQL and the proxies, and ends a session under an order. Start with SessionReader. */
@NullMarked
package io.matriarch.agent.activity;

import org.jspecify.annotations.NullMarked;
