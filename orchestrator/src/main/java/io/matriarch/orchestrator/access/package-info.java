/**
 * Bearer tokens of the API, and the limits on failed logins and connections. It knows nothing of HTTP. Start with
 * TokenVerifier.
 */
@NullMarked
package io.matriarch.orchestrator.access;

import org.jspecify.annotations.NullMarked;
