/**
 * Writes a server's configuration files for its role, and makes a running server apply new access rules and synchronous
 * standbys. Start with Installation.
 */
@NullMarked
package io.matriarch.agent.installation;

import org.jspecify.annotations.NullMarked;
