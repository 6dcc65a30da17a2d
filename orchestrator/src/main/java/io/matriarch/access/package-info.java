/** API tokens and the limits on callers, without HTTP or Akka. Open {@code TokenVerifier} first. */
@NullMarked
package io.matriarch.access;

import org.jspecify.annotations.NullMarked;
