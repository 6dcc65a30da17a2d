/** The commands for API tokens and the CA. Start with TokenCommand. */
@NullMarked
package io.matriarch.app.cli.access;

import org.jspecify.annotations.NullMarked;
