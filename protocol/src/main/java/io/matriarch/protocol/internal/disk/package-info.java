/** What agents report of their disks, and the limits of free space. Start with {@link io.matriarch.protocol.internal.disk.DiskLimits}. */
@NullMarked
package io.matriarch.protocol.internal.disk;

import org.jspecify.annotations.NullMarked;
