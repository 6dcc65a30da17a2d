/** The route that rotates the system passwords. Open {@link RotateResource} first. */
@NullMarked
package io.matriarch.http.internal.rotation;

import org.jspecify.annotations.NullMarked;
