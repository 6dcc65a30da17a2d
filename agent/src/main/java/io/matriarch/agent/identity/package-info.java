/** Whether this machine is the member that its files say. Open {@link io.matriarch.agent.identity.Identity} first. */
@NullMarked
package io.matriarch.agent.identity;

import org.jspecify.annotations.NullMarked;
