/** The Prometheus metrics at /metrics, computed at each scrape. They change nothing. Start with Metrics. */
@NullMarked
package io.matriarch.orchestrator.metrics;

import org.jspecify.annotations.NullMarked;
