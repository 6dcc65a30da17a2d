/**
 * Coordinates host maintenance across clusters: drains, patches and reboots hosts in waves. It keeps no state of its
 * own. Start with HostCoordinator. HostResource is the API that queues this work.
 */
@NullMarked
package io.matriarch.orchestrator.host;

import org.jspecify.annotations.NullMarked;
