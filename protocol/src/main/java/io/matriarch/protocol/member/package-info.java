/**
 * One member of a cluster: what the journal records of it, and the configuration of its agent. Start with InstanceState
 * and AgentConfig.
 */
@NullMarked
package io.matriarch.protocol.member;

import org.jspecify.annotations.NullMarked;
