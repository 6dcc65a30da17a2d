/** What a caller gives the parser to resolve host names. Open {@link HostLookup}. */
@NullMarked
package io.matriarch.inventory.internal;

import org.jspecify.annotations.NullMarked;
