/** Starts, follows, schedules and aborts long operations. Start with OperationCommand. */
@NullMarked
package io.matriarch.app.cli.operation;

import org.jspecify.annotations.NullMarked;
