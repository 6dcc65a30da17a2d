/** Free disk space as an agent reports it, and the limits at which it acts. Start with DiskLimits. */
@NullMarked
package io.matriarch.protocol.disk;

import org.jspecify.annotations.NullMarked;
