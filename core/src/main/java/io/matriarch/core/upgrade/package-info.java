/**
 * A major upgrade with its confirmation and its rollback. Agents run the steps that it orders. Start with
 * MajorUpgradeProgress.
 */
@NullMarked
package io.matriarch.core.upgrade;

import org.jspecify.annotations.NullMarked;
