/** Checks, restore drills and branches, which run beside the member's server. Start with JobRunner. */
@NullMarked
package io.matriarch.agent.job;

import org.jspecify.annotations.NullMarked;
