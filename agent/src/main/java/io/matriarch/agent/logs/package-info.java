/** Rotates the logs of an instance, ships them to Loki, and reads them for {@code matriarch logs}. Start with LogShipper or LogReader. */
@NullMarked
package io.matriarch.agent.logs;

import org.jspecify.annotations.NullMarked;
