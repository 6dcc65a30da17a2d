/**
 * The vocabulary of a major upgrade: its phases, the steps that agents run, and the messages about them.
 *
 * <p>Values only: they may not know what a cluster is made of. Start with {@link io.matriarch.protocol.upgrade.UpgradePhase}.
 */
@NullMarked
package io.matriarch.protocol.upgrade;

import org.jspecify.annotations.NullMarked;
