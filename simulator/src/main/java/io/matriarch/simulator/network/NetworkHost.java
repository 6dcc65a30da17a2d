package io.matriarch.simulator.network;

import io.matriarch.protocol.id.InstanceId;

/**
 * A host on the network.
 *
 * @param name unique; for a database host, the name of its instance
 */
public record NetworkHost(String name) implements Comparable<NetworkHost> {

    /** The host of the remote clients. */
    public static final NetworkHost CLIENTS = new NetworkHost("clients");

    /** The host of an instance. */
    public static NetworkHost of(InstanceId instance) {
        return new NetworkHost(instance.value());
    }

    /** The host of one of etcd's members, from 1. */
    public static NetworkHost ofEtcd(int member) {
        return new NetworkHost("etcd-" + member);
    }

    /** The host of an orchestrator, from 1. */
    public static NetworkHost ofOrchestrator(int number) {
        return new NetworkHost("orchestrator-" + number);
    }

    /** Written by hand, because it runs for every message and the generated method is slow. */
    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof NetworkHost(var otherName) && name.equals(otherName));
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public int compareTo(NetworkHost other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
