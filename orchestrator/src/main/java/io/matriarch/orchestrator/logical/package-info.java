/** The routes of imports. */
@NullMarked
package io.matriarch.orchestrator.logical;

import org.jspecify.annotations.NullMarked;
