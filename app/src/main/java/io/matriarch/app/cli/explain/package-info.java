/** The commands explain, risk, sla and replay, and their output. Start with ExplainCommand. */
@NullMarked
package io.matriarch.app.cli.explain;

import org.jspecify.annotations.NullMarked;
