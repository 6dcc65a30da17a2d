/**
 * Switchover and forced promotion between a cluster and its standby cluster at another site. It sees the other site
 * only through its agents' reports. Start with SiteDecider.
 */
@NullMarked
package io.matriarch.core.site;

import org.jspecify.annotations.NullMarked;
