/**
 * Draining, patching and replacing a member's host, and the collations and libraries that its databases need. Start
 * with HostWork.
 */
@NullMarked
package io.matriarch.protocol.host;

import org.jspecify.annotations.NullMarked;
