package io.matriarch.agent.vip;

import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import java.util.Optional;

/**
 * What one state of the agent says about who may have the virtual IP. Times are monotonic nanoseconds.
 *
 * @param quorum whether heartbeat writes may extend its write deadline
 * @param held the epoch whose leader key it has acquired
 * @param provenUntilNanos the write deadline that heartbeat writes or failsafe acknowledgements give it in that epoch
 * @param alone whether it is the only member, and its write deadline has not passed
 * @param acknowledgedNanos when it acknowledged the failsafe request that binds it
 */
public record VirtualIpFacts(
        LeaseTimings lease,
        boolean quorum,
        Optional<Epoch> held,
        Optional<Long> provenUntilNanos,
        boolean alone,
        Optional<Long> acknowledgedNanos) {}
