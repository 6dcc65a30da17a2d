/**
 * What several operations ask about a cluster and its members, and how they go on without lost hosts. It depends on no other
 * feature. Open {@link ClusterCondition} first.
 */
@NullMarked
package io.matriarch.cluster.internal.common;

import org.jspecify.annotations.NullMarked;
