/** The settings of synchronous replication. No API. Open {@link SyncPolicy}. */
@NullMarked
package io.matriarch.protocol.internal.sync;

import org.jspecify.annotations.NullMarked;
