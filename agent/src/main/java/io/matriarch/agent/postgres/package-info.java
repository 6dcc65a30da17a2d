/**
 * The life of one PostgreSQL server on this host: initdb, configuration, promotion, demotion, rejoin and the synchronous standbys. It does what
 * it is told and reports what it saw. The ports are here too; every other feature is below {@code internal}.
 *
 * <p>Open {@link PostgresServer} first, then {@link LocalPostgres}, which composes the features. It leaves polling to
 * {@link ServerObserver}, and the configuration and the catalog to {@link Declarations}.
 */
@NullMarked
package io.matriarch.agent.postgres;

import org.jspecify.annotations.NullMarked;
