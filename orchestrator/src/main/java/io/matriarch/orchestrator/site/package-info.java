/**
 * The API's resource and the metrics for a pair of sites. Each cluster's actor decides its own part. Start with
 * SiteResource.
 */
@NullMarked
package io.matriarch.orchestrator.site;

import org.jspecify.annotations.NullMarked;
