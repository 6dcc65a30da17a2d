/**
 * What a decider knows beside the journal: the agents' last reports and the leader key in etcd, and the timeouts by
 * which they are judged. It decides nothing. Start with Observations.
 */
@NullMarked
package io.matriarch.core.observation;

import org.jspecify.annotations.NullMarked;
