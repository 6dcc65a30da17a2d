/** HTTPS on the REST port, and the check of the certificates that the instance's ports serve. Start with Https. */
@NullMarked
package io.matriarch.agent.tls;

import org.jspecify.annotations.NullMarked;
