/**
 * The kinds and steps of an adoption or a release, and the ids that an adopted cluster gets. Start with HandoverStep.
 */
@NullMarked
package io.matriarch.protocol.handover;

import org.jspecify.annotations.NullMarked;
