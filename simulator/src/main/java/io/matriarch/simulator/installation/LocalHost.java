package io.matriarch.simulator.installation;

import io.matriarch.protocol.id.InstanceId;
import java.util.ArrayList;
import java.util.List;

/**
 * A host on this machine: one address, one instance.
 *
 * @param inside the prefix that runs a command on it; empty if the host is only a loopback address
 */
public record LocalHost(InstanceId instance, String address, List<String> inside) {

    public LocalHost {
        inside = List.copyOf(inside);
    }

    /** Wraps {@code command} to run on this host. */
    public List<String> running(List<String> command) {
        return inside(inside, command);
    }

    static List<String> inside(List<String> inside, List<String> command) {
        var all = new ArrayList<>(inside);
        all.addAll(command);
        return all;
    }
}
