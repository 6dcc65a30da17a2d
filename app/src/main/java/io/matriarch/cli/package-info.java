/**
 * The entry points of {@code matriarch}, of its server and of its agent, and the public classes of the command line. The other commands are
 * clients of the HTTP API, by feature below {@code internal}.
 *
 * <p>Open {@code Main} first.
 */
@NullMarked
package io.matriarch.cli;

import org.jspecify.annotations.NullMarked;
