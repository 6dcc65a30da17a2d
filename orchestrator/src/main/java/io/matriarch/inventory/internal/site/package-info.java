/** Pairs two declared clusters as sites. Open {@link SitePairs} first. */
@NullMarked
package io.matriarch.inventory.internal.site;

import org.jspecify.annotations.NullMarked;
