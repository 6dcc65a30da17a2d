/** Decides the phases of a major upgrade and of its rollback. Open {@link MajorUpgradeProgress} first. */
@NullMarked
package io.matriarch.cluster.internal.upgrade;

import org.jspecify.annotations.NullMarked;
