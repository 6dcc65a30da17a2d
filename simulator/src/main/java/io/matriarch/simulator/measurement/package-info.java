/**
 * Measures the delays of a calibration on real servers, through the production adapters. It uses real time, so no trial
 * may depend on it. Open PostgresMeasurement first.
 */
@NullMarked
package io.matriarch.simulator.measurement;

import org.jspecify.annotations.NullMarked;
