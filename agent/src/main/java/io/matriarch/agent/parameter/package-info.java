/**
 * Validates the declared parameters, adds the defaults for this host, and undoes ALTER SYSTEM of managed ones. Start
 * with DeclaredParameters.
 */
@NullMarked
package io.matriarch.agent.parameter;

import org.jspecify.annotations.NullMarked;
