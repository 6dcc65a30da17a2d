/**
 * Composes the features: the answer to each command, the reaction to each observation, and what agents are told. No
 * other package of this module depends on it. Start with ClusterDecider, then ClusterReactions.
 */
@NullMarked
package io.matriarch.core.cluster;

import org.jspecify.annotations.NullMarked;
