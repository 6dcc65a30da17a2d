/** How long operations take in the simulation, as measured on real servers. Data only. Open Calibration first. */
@NullMarked
package io.matriarch.simulator.calibration;

import org.jspecify.annotations.NullMarked;
