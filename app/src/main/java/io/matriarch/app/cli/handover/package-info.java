/** The commands adopt and release. Start with AdoptCommand. */
@NullMarked
package io.matriarch.app.cli.handover;

import org.jspecify.annotations.NullMarked;
