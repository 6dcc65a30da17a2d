/**
 * Finds PostgreSQL's binaries, starts, adopts and stops the postmaster, and reads the server log. It runs no SQL. Start
 * with Postmaster.
 */
@NullMarked
package io.matriarch.agent.postmaster;

import org.jspecify.annotations.NullMarked;
