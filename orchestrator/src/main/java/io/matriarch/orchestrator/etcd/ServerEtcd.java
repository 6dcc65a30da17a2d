package io.matriarch.orchestrator.etcd;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.runtime.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** {@code matriarch.etcd} and the files that it names, as they are now. While they are invalid, the last valid reading counts. Calls block. */
public final class ServerEtcd implements Supplier<EtcdChoice> {

    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    private final Supplier<EtcdChoice> files;
    private final Ticker ticker;
    private EtcdChoice last;
    private Deadline expiry;

    /** @param files throws {@link IllegalArgumentException} if they are invalid */
    public ServerEtcd(EtcdChoice initial, Supplier<EtcdChoice> files, Ticker ticker) {
        this.files = files;
        this.ticker = ticker;
        this.last = initial;
        this.expiry = Deadline.in(MAX_AGE, ticker);
    }

    @Override
    public synchronized EtcdChoice get() {
        if (expiry.hasPassed()) {
            reload();
        }
        return last;
    }

    /** Returns what is invalid. */
    synchronized Optional<String> reload() {
        try {
            last = files.get();
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of("the server keeps its etcd settings, because its configuration is invalid: "
                    + invalid.getMessage());
        } finally {
            expiry = Deadline.in(MAX_AGE, ticker);
        }
    }
}
