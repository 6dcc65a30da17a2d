/**
 * What all records of the protocol are built with: constructor checks, generated copy methods, and the annotations for
 * the API schema and for clock corrections. It knows nothing about clusters. Start with Require and Withers.
 */
@NullMarked
package io.matriarch.protocol.value;

import org.jspecify.annotations.NullMarked;
