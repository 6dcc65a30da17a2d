/**
 * Keeps the virtual IP on the primary's host, and never on two hosts. Start with VirtualIpLease, then VirtualIpKeeper.
 */
@NullMarked
package io.matriarch.agent.vip;

import org.jspecify.annotations.NullMarked;
