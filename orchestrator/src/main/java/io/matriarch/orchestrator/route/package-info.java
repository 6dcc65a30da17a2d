/**
 * What all resources of the API share: routes and their contracts, permissions, parameters, bodies and errors. It knows
 * no resource. Start with Route, then Call.
 */
@NullMarked
package io.matriarch.orchestrator.route;

import org.jspecify.annotations.NullMarked;
