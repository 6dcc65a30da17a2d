/** Who calls the API, and what the caller may do. Knows nothing of HTTP or of how tokens are stored. Open {@code Caller} first. */
@NullMarked
package io.matriarch.protocol.access;

import org.jspecify.annotations.NullMarked;
