/**
 * What a route consists of: its contract, the call, permissions, answers and errors. It knows no particular route. Open
 * {@link Route} first.
 */
@NullMarked
package io.matriarch.http.internal.route;

import org.jspecify.annotations.NullMarked;
