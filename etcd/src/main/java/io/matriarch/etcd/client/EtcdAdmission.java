package io.matriarch.etcd.client;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.protocol.etcd.EtcdAccess;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The current credentials of this process for etcd. A renewed certificate is used for the next connection, without a
 * restart.
 */
public final class EtcdAdmission {

    private final Optional<Supplier<EtcdAccess>> source;
    private volatile EtcdAccess access;
    private volatile Function<String, EtcdAddresses> addresses =
            name -> new EtcdAddresses(name, InetAddress::getAllByName, Optional.empty());

    public EtcdAdmission(EtcdAccess access) {
        this.access = access;
        this.source = Optional.empty();
    }

    /** @param source is asked before each new connection */
    public EtcdAdmission(EtcdAccess initial, Supplier<EtcdAccess> source) {
        this.access = initial;
        this.source = Optional.of(source);
    }

    /** Replaces the credentials for all later requests. */
    public void renew(EtcdAccess next) {
        access = next;
    }

    /** Clients that are created from now on keep the last addresses of etcd's host names there, and so can start while DNS is down. */
    public void keepAddressesIn(Path directory) {
        keepAddressesIn(directory, InetAddress::getAllByName);
    }

    void keepAddressesIn(Path directory, HostAliases.Resolver resolver) {
        addresses = name -> new EtcdAddresses(name, resolver, Optional.of(directory));
    }

    /** Connects to nothing yet. */
    public MemberSession open(String url, Ticker ticker) {
        return GrpcMemberSession.open(url, this, ticker);
    }

    /** Other credentials, with the same record of addresses. */
    EtcdAdmission with(EtcdAccess other) {
        var admission = new EtcdAdmission(other);
        admission.addresses = addresses;
        return admission;
    }

    EtcdAddresses addressesOf(String name) {
        return addresses.apply(name);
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
