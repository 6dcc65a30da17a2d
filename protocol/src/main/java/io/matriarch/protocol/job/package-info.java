/** Checks, restore drills and branches, which run beside a server, and what they have found. Start with SideJob. */
@NullMarked
package io.matriarch.protocol.job;

import org.jspecify.annotations.NullMarked;
