/**
 * Simulated database hosts: a clock, a disk, an agent that runs the production rules, its watchdog, Patroni during an
 * adoption, and the SSH connections from orchestrators. It uses PostgreSQL and etcd only through their public methods.
 * Open Node first, then VirtualAgent.
 */
@NullMarked
package io.matriarch.simulator.node;

import org.jspecify.annotations.NullMarked;
