/** Prometheus metrics of PostgreSQL and PgBouncer. Start with PostgresExporter, TableExporter and PoolerExporter. */
@NullMarked
package io.matriarch.agent.exporter;

import org.jspecify.annotations.NullMarked;
