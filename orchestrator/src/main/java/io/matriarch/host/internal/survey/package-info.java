/** Reaches the hosts, and has the facts, findings and steps that all checks and planners share. Open {@link HostFacts} first. */
@NullMarked
package io.matriarch.host.internal.survey;

import org.jspecify.annotations.NullMarked;
