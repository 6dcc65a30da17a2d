/** The settings of synchronous replication. Open {@link SyncPolicy}. */
@NullMarked
package io.matriarch.protocol.internal.sync;

import org.jspecify.annotations.NullMarked;
