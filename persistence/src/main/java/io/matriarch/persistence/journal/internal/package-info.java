/** Adjustments to akka-persistence-jdbc, which needs them public. */
@NullMarked
package io.matriarch.persistence.journal.internal;

import org.jspecify.annotations.NullMarked;
