/** Checks that PostgreSQL and the pooled users still accept new connections. Start with LoginProbe. */
@NullMarked
package io.matriarch.agent.login;

import org.jspecify.annotations.NullMarked;
