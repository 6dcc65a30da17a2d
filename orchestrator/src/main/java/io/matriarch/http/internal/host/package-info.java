/** The routes below {@code /v1/hosts}. Open {@link HostResource} first. */
@NullMarked
package io.matriarch.http.internal.host;

import org.jspecify.annotations.NullMarked;
