/** Decisions about backup repositories. No API. Open {@link StanzaTakeover}. */
@NullMarked
package io.matriarch.cluster.internal.backup;

import org.jspecify.annotations.NullMarked;
