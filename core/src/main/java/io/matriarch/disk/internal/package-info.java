/** What an agent does about a filling disk, as pure functions. Start with {@link io.matriarch.disk.internal.DiskPolicy}. */
@NullMarked
package io.matriarch.disk.internal;

import org.jspecify.annotations.NullMarked;
