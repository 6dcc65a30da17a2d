/**
 * Two ports that released classes name: {@link WalStorage} checks and repairs WAL, and {@link IntegrityWork} runs jobs and reads repositories.
 * Each package below is a feature. None of this is API.
 */
@NullMarked
package io.matriarch.agent.postgres.internal;

import org.jspecify.annotations.NullMarked;
