/** The adapters of the name service and the class path. Open {@link HostAliases}. */
@NullMarked
package io.matriarch.runtime.internal;

import org.jspecify.annotations.NullMarked;
