package io.matriarch.agent.process;

import io.matriarch.agent.rest.Lookups;
import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Looks up for the REST port what the agent's loop does not track.
 *
 * @param lockFile postmaster.pid
 */
record LiveLookups(
        LeaderLease lease,
        Path lockFile,
        InstantSource clock,
        Supplier<List<ServedCertificate>> served,
        SyncKeyCache sync)
        implements Lookups {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Of the lock file, in seconds since 1970. */
    private static final int STARTED_LINE = 3;

    @Override
    public SortedMap<String, String> inEtcd(List<String> names) {
        return lease.readPublished(names, TIMEOUT).orElseGet(TreeMap::new);
    }

    @Override
    public Optional<StandbyRecord> synchronous() {
        return sync.get();
    }

    @Override
    public boolean hasLeader() {
        return sync.hasLeader();
    }

    @Override
    public Optional<Instant> startedAt() {
        try {
            var lines = Files.readAllLines(lockFile);
            return lines.size() < STARTED_LINE
                    ? Optional.empty()
                    : Optional.of(Instant.ofEpochSecond(
                            Long.parseLong(lines.get(STARTED_LINE - 1).strip())));
        } catch (IOException | NumberFormatException noneRuns) {
            return Optional.empty();
        }
    }

    @Override
    public List<ServedCertificate> certificates() {
        return served.get();
    }

    @Override
    public Instant now() {
        return clock.instant();
    }
}
