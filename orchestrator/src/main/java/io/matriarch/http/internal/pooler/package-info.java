/** The route that renews the connections of PgBouncer. Open {@link ReconnectResource} first. */
@NullMarked
package io.matriarch.http.internal.pooler;

import org.jspecify.annotations.NullMarked;
