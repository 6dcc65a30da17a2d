/** The adapter of the name service. No API. Open {@link HostAliases}. */
@NullMarked
package io.matriarch.runtime.internal;

import org.jspecify.annotations.NullMarked;
