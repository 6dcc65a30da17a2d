package io.matriarch.agent.state;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;

/** What a probe of another member's REST port has shown. */
public sealed interface MemberProbeResult {

    /** The host has answered no TCP handshake. */
    record NoAnswer() implements MemberProbeResult {}

    /** The host has answered and named no epoch, or this host could not open a socket. */
    record Unknown() implements MemberProbeResult {}

    /** The agent has accepted that epoch, and has a data directory of that system. */
    record Accepted(SystemIdentifier system, Epoch epoch) implements MemberProbeResult {}
}
