/**
 * Tests backup repositories from the hosts before a change, and tells which backups the change would expire. It knows
 * SSH only as RepositoryHosts. Start with RepositoryCheck. RestoreResource and StanzaTakeoverResource are the API for
 * restores and takeovers.
 */
@NullMarked
package io.matriarch.orchestrator.backup;

import org.jspecify.annotations.NullMarked;
