/** The plan of a command, as the API shows it. */
@NullMarked
package io.matriarch.explain.internal.plan;

import org.jspecify.annotations.NullMarked;
