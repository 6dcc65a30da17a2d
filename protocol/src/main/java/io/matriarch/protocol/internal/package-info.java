/**
 * What agents and deciders tell each other about the WAL on a member's disk. The JSON is a stored format; the classes are not for use outside
 * Matriarch. Start with {@link io.matriarch.protocol.internal.StorageReport}.
 */
@NullMarked
package io.matriarch.protocol.internal;

import org.jspecify.annotations.NullMarked;
