/** The command restart. */
@NullMarked
package io.matriarch.app.cli.rollout;

import org.jspecify.annotations.NullMarked;
