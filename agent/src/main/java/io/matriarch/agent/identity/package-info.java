/** Stops an agent whose machine is a copy of a member's, or whose member was removed. Start with Identity. */
@NullMarked
package io.matriarch.agent.identity;

import org.jspecify.annotations.NullMarked;
