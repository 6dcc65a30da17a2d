/** What a plan or a dry run says that its command would destroy. Open {@link DestructionBody}. */
@NullMarked
package io.matriarch.explain.internal.discard;

import org.jspecify.annotations.NullMarked;
