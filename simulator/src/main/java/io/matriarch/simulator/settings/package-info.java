/** Reads the file of simulate --config. Start with SettingsFile. */
@NullMarked
package io.matriarch.simulator.settings;

import org.jspecify.annotations.NullMarked;
