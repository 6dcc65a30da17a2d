/** The commands simulate and calibrate. Start with SimulateCommand. */
@NullMarked
package io.matriarch.app.cli.simulator;

import org.jspecify.annotations.NullMarked;
