/** Measures the server's volumes and carries out the disk policy when one fills. Start with DiskGuard. */
@NullMarked
package io.matriarch.agent.disk;

import org.jspecify.annotations.NullMarked;
