/** Queries the other site's servers, and manages the replication slot between the sites. Open {@link SiteQuery} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.site;

import org.jspecify.annotations.NullMarked;
