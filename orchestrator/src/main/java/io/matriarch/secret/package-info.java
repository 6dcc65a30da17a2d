/**
 * What an orchestrator does with the secret store: the rotation of system passwords, and when several orchestrators start to encrypt. May not know HTTP or SSH.
 *
 * <p>Open {@link io.matriarch.secret.SystemPasswords} first.
 */
@NullMarked
package io.matriarch.secret;

import org.jspecify.annotations.NullMarked;
