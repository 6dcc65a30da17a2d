package io.matriarch.simulator.standin;

import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Quorum;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.AgentConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The leader key of one stand-in: acquired, renewed and released in etcd, one call at a time. */
final class StandInLease {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A real agent renews ten times. The stand-ins and etcd share a machine with the orchestrator that is measured. */
    private static final int RENEWALS_PER_TTL = 4;

    private final StandInFleet fleet;
    private final LeaderLease etcd;
    private final Duration ttl;
    private final Runnable onChange;
    private Optional<LeaseHandle> held = Optional.empty();
    private Optional<StoredStandbys> standbys = Optional.empty();
    private long renewedNanos;
    private boolean calling;

    StandInLease(StandInFleet fleet, AgentConfig config, Runnable onChange) {
        this.fleet = fleet;
        this.etcd = fleet.lease(config);
        this.ttl = config.lease().ttl();
        this.onChange = onChange;
    }

    Optional<Epoch> epoch() {
        return held.map(LeaseHandle::epoch);
    }

    /** Makes the next call that {@code lead} needs, if any is due. */
    void hold(Assignment.Lead lead) {
        var wanted = lead.quorum().map(quorum -> StandbyRecord.settled(lead.epoch(), quorum.standbys()));
        if (!epoch().equals(Optional.of(lead.epoch()))) {
            acquire(lead);
        } else if (fleet.nanos() - renewedNanos >= ttl.toNanos() / RENEWALS_PER_TTL) {
            renew(held.orElseThrow());
        } else if (wanted.isPresent() && !wanted.equals(standbys.map(StoredStandbys::record))) {
            record(held.orElseThrow(), wanted.get());
        }
    }

    void release() {
        held.ifPresent(lease -> call(() -> etcd.release(lease, TIMEOUT), _ -> held = Optional.empty()));
    }

    private void acquire(Assignment.Lead lead) {
        var quorum = lead.quorum();
        var claim = new Claim(
                quorum.map(Quorum::standbys), quorum.flatMap(Quorum::revokedAt), quorum.flatMap(Quorum::held), false);
        var sent = fleet.nanos();
        call(() -> etcd.acquire(lead.epoch(), claim, ttl, TIMEOUT), result -> {
            if (result instanceof Acquisition.Taken taken) {
                held = Optional.of(taken.lease());
                standbys = taken.standbys();
                renewedNanos = sent;
                onChange.run();
            }
        });
    }

    private void renew(LeaseHandle lease) {
        var sent = fleet.nanos();
        call(() -> etcd.renew(lease, TIMEOUT), result -> {
            switch (result) {
                case Renewal.Renewed renewed -> {
                    standbys = renewed.standbys();
                    renewedNanos = sent;
                }
                case Renewal.Lost _, Renewal.Forgotten _ -> {
                    held = Optional.empty();
                    fleet.leaseExpired();
                }
                case Renewal.Unknown _ -> {}
            }
        });
    }

    private void record(LeaseHandle lease, StandbyRecord next) {
        long seen = standbys.map(StoredStandbys::revision).orElse(0L);
        call(() -> etcd.recordStandbys(lease, next, seen, TIMEOUT), result -> {
            switch (result) {
                case Recording.Recorded(var stored) -> standbys = Optional.of(stored);
                case Recording.NotRecorded(var stored) -> standbys = stored;
                case Recording.Unknown _ -> {}
            }
        });
    }

    private <T> void call(Supplier<T> request, Consumer<T> then) {
        if (!calling) {
            calling = true;
            fleet.call(request, result -> {
                calling = false;
                then.accept(result);
            });
        }
    }
}
