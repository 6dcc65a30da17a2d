/** Encrypted secrets in a table beside the journal. No secret is ever part of an event. Start with SecretStore. */
@NullMarked
package io.matriarch.persistence.secret;

import org.jspecify.annotations.NullMarked;
