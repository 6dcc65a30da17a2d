/** The deciders of the commands that belong to no feature. {@link io.matriarch.cluster.ClusterDecider} admits a command, and calls them. */
@NullMarked
package io.matriarch.cluster.internal.command;

import org.jspecify.annotations.NullMarked;
