package io.matriarch.agent.sidecar;

import io.matriarch.lease.AddressRecord;
import java.time.Duration;
import java.util.Optional;

/**
 * A node's claim to the address of the leader. It has a key of its own in etcd, beside the leader's: in quorum mode another leads before the
 * old leader's lease is over, but nobody takes the address before the old host has lost it. Pure; times are monotonic nanoseconds.
 *
 * <p>Never on two hosts: the holder writes the key again and again, and counts a write that succeeded from when it was sent, <i>s</i>. It gives
 * the address only lifetimes that are over before <i>s</i> + hold, so the kernel has taken it away by then, though the agent be killed, frozen or
 * cut off. The next one has seen the key unchanged for that long, by its own clock, when it takes it; and it saw it after it was written, which was
 * after <i>s</i>. It takes it by a transaction that fails if the key was written since. An agent that gives the claim back has taken the
 * address away itself. {@link AddressProofs} has the rule for the time in which etcd does not answer.
 *
 * @param record what the key says while the claim is held
 * @param endNanos when the address has to be gone, unless the claim is renewed
 */
record AddressClaim(AddressRecord record, long endNanos) {

    /** The kernel looks for addresses whose time is over once a second at most: when another has just been added, it is late by that. */
    static final Duration KERNEL = Duration.ofSeconds(1);

    /** For a command that is slow to begin, and for clocks that do not run alike. */
    static final Duration MARGIN = Duration.ofMillis(100);

    /** More than two clocks drift apart in {@link AddressTerms#WITHOUT_ETCD}. */
    private static final Duration DRIFT = Duration.ofMinutes(1);

    private static final Duration SECOND = Duration.ofSeconds(1);

    /**
     * How long the address may stay.
     *
     * @param lifetime in whole seconds, which is what the kernel knows
     * @param latestNanos when the kernel has to be told at the latest, as it counts from then
     */
    record Stay(Duration lifetime, long latestNanos) {}

    /** Confirmed by a write that was sent at {@code sentNanos}. */
    static AddressClaim confirmed(AddressRecord record, long sentNanos) {
        return new AddressClaim(
                record,
                sentNanos + AddressTerms.holdOf(record.hold()).minus(MARGIN).toNanos());
    }

    /** This confirmed claim, extended by a proof of authority that was sent at {@code sentNanos}. It ends within the time that the key states. */
    AddressClaim proven(long sentNanos) {
        var gained = confirmed(record, sentNanos).endNanos - endNanos;
        var most = AddressTerms.WITHOUT_ETCD.minus(DRIFT).toNanos();
        return new AddressClaim(record, endNanos + Math.clamp(gained, 0, most));
    }

    /** Empty when the time that is left is too short for any lifetime. */
    Optional<Stay> stay(long nowNanos) {
        var lifetime = Duration.ofSeconds(
                Duration.ofNanos(endNanos - nowNanos).minus(KERNEL).toSeconds());
        return lifetime.isPositive()
                ? Optional.of(
                        new Stay(lifetime, endNanos - KERNEL.plus(lifetime).toNanos()))
                : Optional.empty();
    }

    /** Until when the address can be kept once more, with time enough for the command. */
    long lastCallNanos() {
        return endNanos - KERNEL.plus(SECOND).plus(MARGIN).toNanos();
    }
}
