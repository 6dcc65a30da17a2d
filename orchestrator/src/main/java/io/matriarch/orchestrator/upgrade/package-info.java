/** The API's resource for major upgrades, which the cluster's actor carries out. Start with MajorUpgradeResource. */
@NullMarked
package io.matriarch.orchestrator.upgrade;

import org.jspecify.annotations.NullMarked;
