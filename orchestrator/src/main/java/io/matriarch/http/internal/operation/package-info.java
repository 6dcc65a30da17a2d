/**
 * The routes that read clusters, send commands and abort operations, and the checks that commands share. Open
 * {@link CommandResource} first.
 */
@NullMarked
package io.matriarch.http.internal.operation;

import org.jspecify.annotations.NullMarked;
