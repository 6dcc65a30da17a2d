/** The two steps of a rotation of the system passwords. It sees no password. Start with RotationProgress. */
@NullMarked
package io.matriarch.core.rotation;

import org.jspecify.annotations.NullMarked;
