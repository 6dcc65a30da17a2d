/** The routes that plan and apply an inventory. Open {@link ApplyResource} first. */
@NullMarked
package io.matriarch.http.internal.inventory;

import org.jspecify.annotations.NullMarked;
