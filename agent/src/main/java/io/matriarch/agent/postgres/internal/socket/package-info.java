/** Connects the JDBC driver through a Unix socket, also to a database whose name is not stored in UTF-8. */
@NullMarked
package io.matriarch.agent.postgres.internal.socket;

import org.jspecify.annotations.NullMarked;
