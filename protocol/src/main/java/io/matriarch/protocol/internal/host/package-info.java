/** What the journal and the agents know of hosts: their software, and their maintenance. Open {@link HostWork} first. */
@NullMarked
package io.matriarch.protocol.internal.host;

import org.jspecify.annotations.NullMarked;
