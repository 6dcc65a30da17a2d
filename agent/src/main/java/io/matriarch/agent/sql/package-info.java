/**
 * JDBC sessions with a timeout on every query, over a Unix socket or TCP. It knows no feature that uses them. Start
 * with Sql.
 */
@NullMarked
package io.matriarch.agent.sql;

import org.jspecify.annotations.NullMarked;
