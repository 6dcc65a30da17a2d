/**
 * New logins, as clients make them: the agent's long-lived sessions show only that PostgreSQL runs. Nothing here changes a server. Open
 * {@link LoginProbe} first.
 */
@NullMarked
package io.matriarch.agent.login.internal;

import org.jspecify.annotations.NullMarked;
