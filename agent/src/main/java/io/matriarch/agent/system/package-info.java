/**
 * The operating system as the agent uses it: processes, signals, files, mounts and running programs. It knows no other
 * package of the agent. Start with ProgramRunner and ServerFiles.
 */
@NullMarked
package io.matriarch.agent.system;

import org.jspecify.annotations.NullMarked;
