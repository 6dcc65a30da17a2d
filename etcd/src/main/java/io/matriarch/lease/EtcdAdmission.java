package io.matriarch.lease;

import io.matriarch.protocol.agent.EtcdAccess;
import java.util.Optional;
import java.util.function.Supplier;

/** By what etcd lets this process in now. A certificate that is renewed in time is taken for the next connection; nothing has to be restarted. */
public final class EtcdAdmission {

    private final Optional<Supplier<EtcdAccess>> source;
    private volatile EtcdAccess access;

    public EtcdAdmission(EtcdAccess access) {
        this.access = access;
        this.source = Optional.empty();
    }

    /** @param source is asked before each new connection */
    EtcdAdmission(EtcdAccess initial, Supplier<EtcdAccess> source) {
        this.access = initial;
        this.source = Optional.of(source);
    }

    /** From now on by that. */
    public void renew(EtcdAccess next) {
        access = next;
    }

    EtcdAccess access() {
        return access;
    }

    /** @throws java.io.UncheckedIOException if the source cannot be read */
    EtcdAccess forNewConnection() {
        source.ifPresent(current -> renew(current.get()));
        return access;
    }
}
