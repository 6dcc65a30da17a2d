/**
 * What an agent does about a filling disk, and the switchover away from a full one. It measures nothing itself. Start
 * with DiskPolicy.
 */
@NullMarked
package io.matriarch.core.disk;

import org.jspecify.annotations.NullMarked;
