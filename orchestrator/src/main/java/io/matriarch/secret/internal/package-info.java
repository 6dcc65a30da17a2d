/**
 * Revisions of a cluster's secrets, and the deletion of secrets that the journal no longer refers to. May not know HTTP or SSH.
 *
 * <p>Open {@link io.matriarch.secret.internal.SecretRevisions} first.
 */
@NullMarked
package io.matriarch.secret.internal;

import org.jspecify.annotations.NullMarked;
