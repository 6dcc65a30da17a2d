/**
 * Follows a running operation, and has the commands {@code operations}, {@code abort} and {@code schedule}. Open
 * {@link OperationCommand} first.
 */
@NullMarked
package io.matriarch.cli.internal.operation;

import org.jspecify.annotations.NullMarked;
