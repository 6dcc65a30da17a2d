package io.matriarch.etcd.lease;

import java.util.Optional;
import java.util.concurrent.LinkedBlockingDeque;

/** Unused leases, to be revoked when etcd answers again. Only a few are kept; the others expire. */
final class SpareLeases {

    private static final int MOST = 8;

    private final LinkedBlockingDeque<Long> leases = new LinkedBlockingDeque<>(MOST);

    void add(long leaseId) {
        if (!leases.offerLast(leaseId)) {
            leases.pollFirst();
            leases.offerLast(leaseId);
        }
    }

    Optional<Long> next() {
        return Optional.ofNullable(leases.pollFirst());
    }
}
