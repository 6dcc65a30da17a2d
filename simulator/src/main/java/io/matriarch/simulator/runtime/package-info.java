/**
 * Akka on virtual time: a scheduler, an executor, a journal and a snapshot store that run the production actors on one
 * thread. Of clusters it knows only the events that it stores. Open AkkaRuntime first.
 */
@NullMarked
package io.matriarch.simulator.runtime;

import org.jspecify.annotations.NullMarked;
