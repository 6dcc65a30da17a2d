/** What the databases need of this host, and the shutdown of the host. Open {@link SoftwareSurvey} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.host;

import org.jspecify.annotations.NullMarked;
