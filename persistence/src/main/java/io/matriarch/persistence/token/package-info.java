/** The API's named tokens in the journal's database. Only hashes come here, never a token. Open {@code TokenStore} first. */
@NullMarked
package io.matriarch.persistence.token;

import org.jspecify.annotations.NullMarked;
