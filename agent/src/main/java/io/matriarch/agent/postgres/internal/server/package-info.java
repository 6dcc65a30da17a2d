/**
 * What every feature needs of a server: its programs, processes, files, configuration and SQL sessions. It knows no other feature.
 * Open {@link Sql} first.
 */
@NullMarked
package io.matriarch.agent.postgres.internal.server;

import org.jspecify.annotations.NullMarked;
