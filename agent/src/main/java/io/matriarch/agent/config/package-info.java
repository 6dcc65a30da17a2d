/**
 * Renders postgresql.conf, connection strings and TLS files from a server's settings. It opens no connection to
 * PostgreSQL. Start with Configuration.
 */
@NullMarked
package io.matriarch.agent.config;

import org.jspecify.annotations.NullMarked;
