/**
 * The routes that plan and start a restore or take a repository over, and the probes of repositories. Open {@link RestoreResource}
 * first.
 */
@NullMarked
package io.matriarch.http.internal.backup;

import org.jspecify.annotations.NullMarked;
