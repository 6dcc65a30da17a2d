/**
 * Keeps the secret store consistent with the journal: revisions of declared secrets, password rotation and encryption.
 * Start with SecretRevisions.
 */
@NullMarked
package io.matriarch.orchestrator.secret;

import org.jspecify.annotations.NullMarked;
