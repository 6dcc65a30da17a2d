/**
 * What agents and deciders tell each other about a member: its WAL, its jobs and its port. The JSON is a stored format; the classes are not for use
 * outside Matriarch. Start with {@link StorageReport}.
 */
@NullMarked
package io.matriarch.protocol.internal;

import org.jspecify.annotations.NullMarked;
