package io.matriarch.agent.vip;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.etcd.vip.VirtualIpObservation;
import io.matriarch.etcd.vip.VirtualIpRecord;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VirtualIpProofsTest {

    private static final String NEXT = "pg-test-2";
    private static final Epoch EPOCH = new Epoch(1);
    private static final LeaseTimings LEASE = lease(30);

    private final VirtualIpProofs proofs = new VirtualIpProofs(0);

    @ParameterizedTest
    @CsvSource({"true,62700", "false,67900"})
    void theHoldCountsFromWhenTheLastProofWasSent(boolean quorum, long endMillis) {
        proofs.observe(leading(LEASE, quorum, millis(68_000)), millis(60_400));
        assertThat(proofs.extended(written(LEASE, quorum, 0)).endNanos()).isEqualTo(millis(endMillis));
    }

    @Test
    void theOnlyMemberInQuorumModeDoesNotWaitForAFailsafeRequest() {
        var alone = new VirtualIpFacts(LEASE, true, Optional.of(EPOCH), Optional.empty(), true, Optional.empty());
        proofs.observe(alone, millis(3_000));
        assertThat(proofs.extended(written(LEASE, true, 0)).endNanos()).isEqualTo(millis(5_700));
    }

    @ParameterizedTest
    @CsvSource({"3602800,2800", "3608000,0", "2800,0", "8000,0"})
    void onlyHeartbeatWritesDelayTheSuccessorOfALostHost(long statedMillis, long waitMillis) {
        proofs.acquired(EPOCH.next(), millis(9_000));
        assertThat(proofs.remaining(seen(Duration.ofMillis(statedMillis), 0), NEXT, millis(9_000)))
                .isEqualTo(Duration.ofMillis(waitMillis));
    }

    @Test
    void nobodyWaitsForAReleasedKeyOrItsOwn() {
        proofs.acquired(EPOCH.next(), 0);
        assertThat(proofs.remaining(new VirtualIpObservation(Optional.empty(), 1, 0), NEXT, 0))
                .isZero();
        assertThat(proofs.remaining(seen(Duration.ofMillis(3_602_800), 0), "pg-test-1", 0))
                .isZero();
    }

    @Property(tries = 20_000, seed = "18")
    void isNeverOnTwoHosts(@ForAll long seed) {
        new History(new Random(seed)).check();
    }

    private static LeaseTimings lease(int rtoSeconds) {
        return Timings.of(Duration.ofSeconds(rtoSeconds)).lease();
    }

    private static long millis(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }

    private static VirtualIpFacts leading(LeaseTimings lease, boolean quorum, long untilNanos) {
        return new VirtualIpFacts(lease, quorum, Optional.of(EPOCH), Optional.of(untilNanos), false, Optional.empty());
    }

    private static VirtualIpLease written(LeaseTimings lease, boolean quorum, long sentNanos) {
        var stated = VirtualIpTimings.forLease(lease, quorum).stated();
        return VirtualIpLease.confirmed(new VirtualIpRecord("pg-test-1", EPOCH, stated), sentNanos);
    }

    private static VirtualIpObservation seen(Duration stated, long sinceNanos) {
        return new VirtualIpObservation(
                Optional.of(new Stored("pg-test-1 1 " + stated.toMillis(), 1, 7)), 1, sinceNanos);
    }

    /** A primary loses etcd and goes on with proofs, while settings change and agents stall or restart. Then another acquires the leader key. */
    private static final class History {

        private final Random random;
        private final VirtualIpProofs holder = new VirtualIpProofs(0);
        private VirtualIpProofs successor = new VirtualIpProofs(0);
        private LeaseTimings lease = LEASE;
        private boolean quorum;
        private long now;
        private long deadline;

        History(Random random) {
            this.random = random;
        }

        void check() {
            reconfigure();
            holder.observe(leading(lease, quorum, deadline), now);
            var claim = written(lease, quorum, now);
            var sight = seen(claim.record().hold(), now);
            var end = claim.endNanos();
            for (var steps = random.nextInt(20); steps > 0; steps--) {
                now += random.nextLong(millis(random.nextInt(20) == 0 ? 4_000_000 : 2_000));
                switch (random.nextInt(8)) {
                    case 0, 1 -> reconfigure();
                    case 2 -> successor = new VirtualIpProofs(now);
                    case 3 -> tellSuccessor(Optional.empty(), Optional.empty());
                    default -> prove();
                }
                holder.observe(leading(lease, quorum, deadline), now);
                end = Math.max(end, holder.extended(claim).endNanos());
            }
            tellSuccessor(Optional.of(EPOCH.next()), Optional.empty());
            var gone = end + VirtualIpLease.MARGIN.toNanos();
            assertThat(now + successor.remaining(sight, NEXT, now).toNanos()).isGreaterThanOrEqualTo(gone);
            assertThat(now + sight.remaining(NEXT, now).toNanos())
                    .as("a successor of 0.4.0")
                    .isGreaterThanOrEqualTo(gone);
        }

        private void reconfigure() {
            quorum = random.nextBoolean();
            lease = lease(List.of(9, 30, 120).get(random.nextInt(3)));
        }

        /** Another standby may acknowledge a heartbeat write, but a failsafe request needs every member. */
        private void prove() {
            deadline =
                    Math.max(deadline, now + lease.ttl().minus(lease.margin()).toNanos());
            if (!quorum || random.nextInt(5) == 0) {
                tellSuccessor(Optional.empty(), Optional.of(now));
            }
            now += random.nextLong(millis(1_000));
        }

        private void tellSuccessor(Optional<Epoch> held, Optional<Long> acknowledged) {
            successor.observe(
                    new VirtualIpFacts(LEASE, random.nextBoolean(), held, Optional.empty(), false, acknowledged), now);
        }
    }
}
