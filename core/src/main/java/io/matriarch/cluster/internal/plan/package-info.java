/** What an accepted command is going to do, and the guards that refuse it for that. Open {@link io.matriarch.cluster.internal.plan.Planner} first. */
@NullMarked
package io.matriarch.cluster.internal.plan;

import org.jspecify.annotations.NullMarked;
