/** The routes of events, the audit log and the journal's backup. Open {@link EventResource} first. */
@NullMarked
package io.matriarch.http.internal.journal;

import org.jspecify.annotations.NullMarked;
