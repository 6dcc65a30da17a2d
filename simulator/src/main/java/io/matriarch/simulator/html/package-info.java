/** Writes a report as one self-contained HTML page. Start with ReportPage. */
@NullMarked
package io.matriarch.simulator.html;

import org.jspecify.annotations.NullMarked;
