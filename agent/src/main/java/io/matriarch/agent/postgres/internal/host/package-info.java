/** What the databases need of this host, its shutdown, and the agent's memory. Open {@link SoftwareSurvey} first. */
@NullMarked
package io.matriarch.agent.postgres.internal.host;

import org.jspecify.annotations.NullMarked;
