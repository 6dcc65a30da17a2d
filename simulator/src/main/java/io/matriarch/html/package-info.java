/** Writes HTML in which text stays text, for the simulator's report and for incident reports. */
@NullMarked
package io.matriarch.html;

import org.jspecify.annotations.NullMarked;
