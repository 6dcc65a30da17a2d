/** The routes of checks, drills and branches. Open {@link JobResource} first. */
@NullMarked
package io.matriarch.http.internal.job;

import org.jspecify.annotations.NullMarked;
