/** Converts events of older releases to their current form. Start with SchemaEvolution. */
@NullMarked
package io.matriarch.persistence.evolution;

import org.jspecify.annotations.NullMarked;
