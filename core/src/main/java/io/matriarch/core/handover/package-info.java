/**
 * The steps of adopt and release, and what they do when a host is lost. The orchestrator carries them out on the hosts.
 * Start with HandoverProgress.
 */
@NullMarked
package io.matriarch.core.handover;

import org.jspecify.annotations.NullMarked;
