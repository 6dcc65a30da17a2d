package io.matriarch.agent.sidecar;

import io.matriarch.agent.rest.Inquiry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** For a REST port whose etcd has only these keys. */
final class FakeInquiry implements Inquiry {

    final Map<String, String> keys = new ConcurrentHashMap<>();

    @Override
    public SortedMap<String, String> inEtcd(List<String> names) {
        return new TreeMap<>(keys);
    }

    @Override
    public Optional<Instant> startedAt() {
        return Optional.empty();
    }

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }
}
