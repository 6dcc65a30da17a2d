/**
 * What an orchestrator does with the secret store: when several orchestrators start to encrypt it. May not know HTTP or SSH.
 *
 * <p>Open {@link io.matriarch.secret.SharedKeyAgreement} first.
 */
@NullMarked
package io.matriarch.secret;

import org.jspecify.annotations.NullMarked;
