/** Runs pgBackRest: WAL archiving, backups, expiry, restores and the owner of a stanza. Open {@link BackrestRepository} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.backup;

import org.jspecify.annotations.NullMarked;
