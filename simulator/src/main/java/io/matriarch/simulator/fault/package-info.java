/**
 * Faults as data: a plan says which fault hits which target, when, and for how long. Plans are drawn from a profile or
 * read from JSON, and know nothing of how a fault is injected. Open Fault first, then Profile and PlanFile.
 */
@NullMarked
package io.matriarch.simulator.fault;

import org.jspecify.annotations.NullMarked;
