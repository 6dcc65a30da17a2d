/** Measures a member's volumes and acts on a filling disk. Open {@link DiskGuard} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.disk;

import org.jspecify.annotations.NullMarked;
