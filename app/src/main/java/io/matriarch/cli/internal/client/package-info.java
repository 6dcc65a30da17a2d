/** Calls the HTTP API, with its token, its certificate and the choice among orchestrators. Open {@link ServerClient} first. */
@NullMarked
package io.matriarch.cli.internal.client;

import org.jspecify.annotations.NullMarked;
