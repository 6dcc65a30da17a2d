/**
 * Describes what an accepted command does and destroys, and refuses one that would cost too much. It changes no event.
 * Start with Planner.
 */
@NullMarked
package io.matriarch.core.plan;

import org.jspecify.annotations.NullMarked;
