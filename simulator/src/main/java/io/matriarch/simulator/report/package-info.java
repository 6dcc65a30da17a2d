/** Sums up trials into the report, its JSON and its terminal summary. It runs no trial. Start with Report. */
@NullMarked
package io.matriarch.simulator.report;

import org.jspecify.annotations.NullMarked;
