/**
 * The agent as a process: its start, its files, and the loop that feeds inputs to the rules and carries out their
 * actions. It composes all other packages and makes no decision about PostgreSQL itself. Start with AgentMain, then
 * AgentLoop.
 */
@NullMarked
package io.matriarch.agent.process;

import org.jspecify.annotations.NullMarked;
