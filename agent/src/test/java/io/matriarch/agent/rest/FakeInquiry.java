package io.matriarch.agent.rest;

import io.matriarch.agent.tls.ServedCertificate;
import io.matriarch.protocol.leadership.StandbyRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** For a REST port whose etcd has at most a leader key. */
public final class FakeInquiry implements Lookups {

    public volatile boolean hasLeader;

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    @Override
    public SortedMap<String, String> inEtcd(List<String> names) {
        return new TreeMap<>();
    }

    @Override
    public Optional<Instant> startedAt() {
        return Optional.empty();
    }

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public Optional<StandbyRecord> synchronous() {
        return Optional.empty();
    }

    @Override
    public List<ServedCertificate> certificates() {
        return List.of();
    }
}
