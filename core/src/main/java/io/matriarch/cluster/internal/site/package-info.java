/**
 * Changing the direction between two sites (docs/sites.md, ADR 46). Each cluster decides alone, and knows the other only from its agents'
 * reports and from commands. Start with {@link io.matriarch.cluster.internal.site.SiteProgress}.
 */
@NullMarked
package io.matriarch.cluster.internal.site;

import org.jspecify.annotations.NullMarked;
