/** Which standbys keep up with a primary, as a pure function of its polls. Open {@link StandbyLag}. */
@NullMarked
package io.matriarch.agent.sync;

import org.jspecify.annotations.NullMarked;
