/** Questions to a member's host that pass neither the cluster actor nor the agent's loop. Start with Inspection. */
@NullMarked
package io.matriarch.protocol.inspection;

import org.jspecify.annotations.NullMarked;
