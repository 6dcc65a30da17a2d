/** The command that shows the logs of a cluster's members. Start with LogsCommand. */
@NullMarked
package io.matriarch.app.cli.logs;

import org.jspecify.annotations.NullMarked;
