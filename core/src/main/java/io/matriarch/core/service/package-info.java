/**
 * Which members a service routes to, and the limits of PgBouncer's pools. It writes no configuration file. Start with
 * ServiceMembers.
 */
@NullMarked
package io.matriarch.core.service;

import org.jspecify.annotations.NullMarked;
