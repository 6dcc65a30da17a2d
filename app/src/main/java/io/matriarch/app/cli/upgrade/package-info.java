/** The command upgrade. Start with UpgradeCommand. */
@NullMarked
package io.matriarch.app.cli.upgrade;

import org.jspecify.annotations.NullMarked;
