/**
 * A major upgrade: its plan, phases and steps, and the messages about it. Core decides the order of the steps. Start
 * with MajorUpgrade.
 */
@NullMarked
package io.matriarch.protocol.upgrade;

import org.jspecify.annotations.NullMarked;
