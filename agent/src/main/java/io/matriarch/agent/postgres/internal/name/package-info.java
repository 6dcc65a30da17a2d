/** Logs in to a database whose name is not stored in UTF-8. */
@NullMarked
package io.matriarch.agent.postgres.internal.name;

import org.jspecify.annotations.NullMarked;
