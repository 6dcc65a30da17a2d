/** Rotates the logs of an instance and ships them to Loki. Start with LogShipper. */
@NullMarked
package io.matriarch.agent.logs;

import org.jspecify.annotations.NullMarked;
