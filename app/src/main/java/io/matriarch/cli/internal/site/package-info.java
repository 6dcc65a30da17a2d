/** The commands below {@code site}. Open {@link SiteCommand} first. */
@NullMarked
package io.matriarch.cli.internal.site;

import org.jspecify.annotations.NullMarked;
