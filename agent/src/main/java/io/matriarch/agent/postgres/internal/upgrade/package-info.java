/** Carries out the steps of a major upgrade on one host. The orchestrator decides their order. Open {@link LocalUpgrade} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.upgrade;

import org.jspecify.annotations.NullMarked;
