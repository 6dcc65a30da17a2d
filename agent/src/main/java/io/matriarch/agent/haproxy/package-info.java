/**
 * HAProxy: its configuration, and which of its sessions end after a failed check or a change of primary. Start with
 * Haproxy, then RoutingRules.
 */
@NullMarked
package io.matriarch.agent.haproxy;

import org.jspecify.annotations.NullMarked;
