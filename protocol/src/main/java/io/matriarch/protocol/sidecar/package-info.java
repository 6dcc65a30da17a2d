/**
 * How the sidecars are declared: HAProxy and its services, PgBouncer, the virtual IP, exporters, logs and DNS. The
 * agent turns these values into configuration files. Start with ServiceSpec and PoolerSpec.
 */
@NullMarked
package io.matriarch.protocol.sidecar;

import org.jspecify.annotations.NullMarked;
