/** What several of the agent's packages share. It may know none of them. */
@NullMarked
package io.matriarch.agent.internal;

import org.jspecify.annotations.NullMarked;
