/** The commands list, events and services. Start with ListCommand. */
@NullMarked
package io.matriarch.app.cli.status;

import org.jspecify.annotations.NullMarked;
