/** The short form in which an agent sends a report that differs from its last one only in figures. Start with {@link io.matriarch.protocol.internal.report.ReportDeltas}. */
@NullMarked
package io.matriarch.protocol.internal.report;

import org.jspecify.annotations.NullMarked;
