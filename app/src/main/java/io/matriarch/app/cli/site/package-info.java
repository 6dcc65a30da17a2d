/** The commands for a pair of sites. Start with SiteCommand. */
@NullMarked
package io.matriarch.app.cli.site;

import org.jspecify.annotations.NullMarked;
