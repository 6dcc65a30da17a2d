/** Decides the rotation of the system passwords. Open {@link RotationProgress} first. */
@NullMarked
package io.matriarch.cluster.internal.rotation;

import org.jspecify.annotations.NullMarked;
