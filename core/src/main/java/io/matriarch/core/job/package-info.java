/** Checks, drills and branches: where they may run, and what agents are told about them. Start with JobDecider. */
@NullMarked
package io.matriarch.core.job;

import org.jspecify.annotations.NullMarked;
