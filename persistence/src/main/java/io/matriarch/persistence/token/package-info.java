/** The hashes of API tokens. Start with TokenStore. */
@NullMarked
package io.matriarch.persistence.token;

import org.jspecify.annotations.NullMarked;
