/** What is to happen again and again, by the calendar. Knows no clock: whoever asks says what time it is. */
@NullMarked
package io.matriarch.calendar;

import org.jspecify.annotations.NullMarked;
