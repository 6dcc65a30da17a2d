/** What {@code matriarch logs} asks a member, and the answer. None of it is stored. Start with LogQuery. */
@NullMarked
package io.matriarch.protocol.logs;

import org.jspecify.annotations.NullMarked;
