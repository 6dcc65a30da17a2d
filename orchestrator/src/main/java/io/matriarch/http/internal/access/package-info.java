/** The routes of tokens and of the CA. Open {@link TokenResource} first. */
@NullMarked
package io.matriarch.http.internal.access;

import org.jspecify.annotations.NullMarked;
