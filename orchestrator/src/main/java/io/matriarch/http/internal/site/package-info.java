/** The routes and metrics of two sites. Open {@link SiteResource} first. */
@NullMarked
package io.matriarch.http.internal.site;

import org.jspecify.annotations.NullMarked;
