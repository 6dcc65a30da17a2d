/**
 * The HTTP server: connections, authentication, limits, idempotency keys, and the list of all routes. No resource
 * depends on it. Start with HttpApi, then Router.
 */
@NullMarked
package io.matriarch.orchestrator.http;

import org.jspecify.annotations.NullMarked;
