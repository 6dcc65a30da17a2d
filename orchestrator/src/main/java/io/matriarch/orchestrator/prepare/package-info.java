/**
 * The commands doctor and prepare, which check hosts and install what they lack. They need no running server. Start
 * with Doctor, then Prepare.
 */
@NullMarked
package io.matriarch.orchestrator.prepare;

import org.jspecify.annotations.NullMarked;
