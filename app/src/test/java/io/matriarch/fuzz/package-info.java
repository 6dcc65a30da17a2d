/**
 * Targets of {@code ./dev fuzz}, and the test that replays their inputs. Those that need package-private parsers are in the parser's package.
 * A target is a class named {@code *Fuzzer} that needs only matriarch.jar, and throws if a parser breaks its contract.
 */
@NullMarked
package io.matriarch.fuzz;

import org.jspecify.annotations.NullMarked;
