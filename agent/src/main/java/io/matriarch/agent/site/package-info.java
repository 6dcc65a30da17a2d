/** Polls the servers of the other site, and retains WAL for them. Start with SiteProbe. */
@NullMarked
package io.matriarch.agent.site;

import org.jspecify.annotations.NullMarked;
