/** Monotonic clocks and crontab times. It knows no cluster state. Start with SteadyClock. */
@NullMarked
package io.matriarch.core.time;

import org.jspecify.annotations.NullMarked;
