/**
 * Who calls the API, with which role, and how a command is attributed to its caller. No decision about a cluster
 * depends on it. Start with Caller.
 */
@NullMarked
package io.matriarch.protocol.access;

import org.jspecify.annotations.NullMarked;
