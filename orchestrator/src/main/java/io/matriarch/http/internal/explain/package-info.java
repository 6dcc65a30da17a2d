/** The routes of incidents and risk, and the metrics of risk. Open {@link IncidentResource} first. */
@NullMarked
package io.matriarch.http.internal.explain;

import org.jspecify.annotations.NullMarked;
