/**
 * Service discovery: writes the hosts files for dnsmasq and the target files for Prometheus. It only reads the
 * clusters. Start with ServiceDiscovery.
 */
@NullMarked
package io.matriarch.orchestrator.dns;

import org.jspecify.annotations.NullMarked;
