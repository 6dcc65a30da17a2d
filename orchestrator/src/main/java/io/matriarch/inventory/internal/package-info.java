/** What a caller gives the parser to resolve host names. No API. Open {@link HostLookup}. */
@NullMarked
package io.matriarch.inventory.internal;

import org.jspecify.annotations.NullMarked;
