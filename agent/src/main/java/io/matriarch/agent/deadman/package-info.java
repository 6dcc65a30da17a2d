/**
 * The watchdog process, which freezes or kills PostgreSQL at its write deadline, and its protocol. The package keeps
 * this name because agents and scripts of every release find a running watchdog by the full name of DeadmanMain. Start
 * with Watchdog.
 */
@NullMarked
package io.matriarch.agent.deadman;

import org.jspecify.annotations.NullMarked;
