/**
 * Two ports that the parent package names: {@link WalStorage} checks and repairs WAL, and {@link IntegrityWork} runs jobs and reads repositories.
 * Each package below is a feature.
 */
@NullMarked
package io.matriarch.agent.postgres.internal;

import org.jspecify.annotations.NullMarked;
