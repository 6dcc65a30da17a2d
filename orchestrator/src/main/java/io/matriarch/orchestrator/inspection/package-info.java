/** Asks a member's host a question, past the cluster actor. Start with Inspector. */
@NullMarked
package io.matriarch.orchestrator.inspection;

import org.jspecify.annotations.NullMarked;
