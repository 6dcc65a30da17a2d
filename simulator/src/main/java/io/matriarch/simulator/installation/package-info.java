/**
 * A real installation on this machine: etcd, an sshd for each host and an orchestrator, as processes with their files
 * in one directory. It uses only what an operator could, and is the base of the demo and of the lab. Open WorkDirectory
 * first.
 */
@NullMarked
package io.matriarch.simulator.installation;

import org.jspecify.annotations.NullMarked;
