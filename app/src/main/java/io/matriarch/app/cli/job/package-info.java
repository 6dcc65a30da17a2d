/** The commands check, drill and branch. Start with JobCommand. */
@NullMarked
package io.matriarch.app.cli.job;

import org.jspecify.annotations.NullMarked;
