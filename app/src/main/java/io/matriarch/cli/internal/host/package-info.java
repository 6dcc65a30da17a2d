/** The options and the output of {@code doctor} and {@code prepare}. Open {@link HostOptions} first. */
@NullMarked
package io.matriarch.cli.internal.host;

import org.jspecify.annotations.NullMarked;
