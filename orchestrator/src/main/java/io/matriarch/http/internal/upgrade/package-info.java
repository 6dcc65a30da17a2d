/** The routes of major upgrades. Open {@link MajorUpgradeResource} first. */
@NullMarked
package io.matriarch.http.internal.upgrade;

import org.jspecify.annotations.NullMarked;
