/** What the agent's state tells the keeper of the virtual IP. It knows neither etcd nor the host. */
@NullMarked
package io.matriarch.agent.internal.address;

import org.jspecify.annotations.NullMarked;
