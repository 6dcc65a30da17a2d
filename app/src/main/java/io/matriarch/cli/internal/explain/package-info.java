/**
 * The commands {@code explain}, {@code replay}, {@code risk} and {@code sla}, and the dry run of a change of primary. Open
 * {@link ExplainCommand} first.
 */
@NullMarked
package io.matriarch.cli.internal.explain;

import org.jspecify.annotations.NullMarked;
