/** Amounts, lists and spelling suggestions for messages. It knows no decision. Start with Amounts. */
@NullMarked
package io.matriarch.core.text;

import org.jspecify.annotations.NullMarked;
