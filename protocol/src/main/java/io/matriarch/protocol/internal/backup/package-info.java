/**
 * What backup repositories hold, as agents read them, and pgBackRest's options and versions. The classes are not for use outside Matriarch. Start with
 * {@link io.matriarch.protocol.internal.backup.Catalog}.
 */
@NullMarked
package io.matriarch.protocol.internal.backup;

import org.jspecify.annotations.NullMarked;
