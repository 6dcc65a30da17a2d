/** Host names and the addresses that were recorded for them. It looks nothing up, and is no API. Open {@link HostNames} first. */
@NullMarked
package io.matriarch.protocol.internal.host;

import org.jspecify.annotations.NullMarked;
