/**
 * The API's resources that read the journal: events, replayed state, incidents, backups and the audit log. They send no
 * command. Start with EventResource.
 */
@NullMarked
package io.matriarch.orchestrator.journal;

import org.jspecify.annotations.NullMarked;
