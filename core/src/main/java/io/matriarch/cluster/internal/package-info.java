/**
 * The contract of long operations, and which commands they admit (docs/operations.md). It knows no particular operation.
 * Open {@code Operation} first.
 */
@NullMarked
package io.matriarch.cluster.internal;

import org.jspecify.annotations.NullMarked;
