/** The vocabulary of two sites (docs/sites.md). Start with {@link io.matriarch.protocol.internal.site.SitePair}. */
@NullMarked
package io.matriarch.protocol.internal.site;

import org.jspecify.annotations.NullMarked;
