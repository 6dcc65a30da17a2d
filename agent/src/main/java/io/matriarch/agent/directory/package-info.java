/**
 * The data directory on disk: its location, pg_control, tablespaces and WAL volume, and how another directory replaces
 * it. It neither starts nor queries a server. Start with DataReplacement.
 */
@NullMarked
package io.matriarch.agent.directory;

import org.jspecify.annotations.NullMarked;
