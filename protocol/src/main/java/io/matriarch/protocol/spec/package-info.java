/**
 * A cluster as its inventory declares it: its settings and its instances. It knows nothing of what has happened to the
 * cluster. Start with ClusterSpec and ClusterSettings.
 */
@NullMarked
package io.matriarch.protocol.spec;

import org.jspecify.annotations.NullMarked;
