package io.matriarch.simulator.lab;

import io.matriarch.agent.system.Signal;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.Programs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Hosts as network namespaces, each linked to one bridge, as is this machine. They share files and the process table,
 * so a host's processes are found by their namespace.
 */
public final class Namespaces implements AutoCloseable {

    private static final Path LOCKS = Path.of("/run");
    private static final int BITS = 24;
    private static final int ROUNDS = 50;

    private final LabNetwork net;
    private final FileChannel lock;

    private Namespaces(LabNetwork net, FileChannel lock) {
        this.net = net;
        this.lock = lock;
    }

    /**
     * Creates the bridge and this machine's link to it, after removing what a killed run of the same name has left.
     *
     * @throws InstallationFailure if another lab of that name is running on this machine
     */
    public static Namespaces claim(LabNetwork net) {
        var file = LOCKS.resolve("matriarch-lab-%s.lock".formatted(net.prefix()));
        try {
            var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (channel.tryLock() == null) {
                channel.close();
                throw new InstallationFailure(
                        "another live run named %s is using this machine; choose a different name and address range "
                                        .formatted(net.prefix())
                                + " with --network, such as --network my:10.98.0");
            }
            var namespaces = new Namespaces(net, channel);
            namespaces.clear();
            namespaces.build();
            return namespaces;
        } catch (IOException e) {
            throw new InstallationFailure("%s cannot be locked: %s".formatted(file, e.getMessage()), e);
        }
    }

    private void build() {
        var sw = net.switchName();
        ip("netns", "add", sw);
        ip("-n", sw, "link", "set", "lo", "up");
        ip("-n", sw, "link", "add", "br0", "type", "bridge");
        ip("-n", sw, "link", "set", "br0", "up");
        ip("link", "add", net.deviceOfClients(), "type", "veth", "peer", "name", "v-clients", "netns", sw);
        ip("addr", "add", net.addressOfClients() + "/" + BITS, "dev", net.deviceOfClients());
        ip("link", "set", net.deviceOfClients(), "up");
        ip("-n", sw, "link", "set", "v-clients", "master", "br0", "up");
    }

    /** Adds a host and links it to the bridge. */
    public void add(String name, String address) {
        ip("netns", "add", name);
        ip("-n", name, "link", "set", "lo", "up");
        ip("-n", net.switchName(), "link", "add", cable(name), "type", "veth", "peer", "name", "eth0", "netns", name);
        ip("-n", net.switchName(), "link", "set", cable(name), "master", "br0", "up");
        ip("-n", name, "addr", "add", address + "/" + BITS, "dev", "eth0");
        ip("-n", name, "link", "set", "eth0", "up");
    }

    /** The prefix that runs a command on that host, where {@code /etc/netns/NAME} overrides files in {@code /etc}. */
    public static List<String> inside(String name) {
        return List.of("ip", "netns", "exec", name);
    }

    /** Sets the host's link up or down at the bridge. Peers are not notified. */
    void plug(String name, boolean in) {
        ip("-n", net.switchName(), "link", "set", cable(name), in ? "up" : "down");
    }

    private static String cable(String name) {
        return "v" + name.substring(name.indexOf('-'));
    }

    /** Adds or removes an iptables rule on the host. */
    public static void filter(String name, boolean add, List<String> rule) {
        var command = new ArrayList<>(inside(name));
        command.addAll(List.of("iptables", "-w", add ? "-A" : "-D"));
        command.addAll(rule);
        Programs.output(command);
    }

    /** Every process on that host. */
    public static List<Long> processes(String name) {
        return Programs.output(List.of("ip", "netns", "pids", name))
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    /** Kills every process on that host, including those that start meanwhile. */
    public static void killAll(String name) {
        for (var round = 0; round < ROUNDS; round++) {
            var all = processes(name);
            if (all.isEmpty()) {
                return;
            }
            // As at a loss of power, no process reacts to the end of another.
            all.forEach(Signal.STOP::send);
            all.forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
        }
    }

    private void clear() {
        var ours = Programs.output(List.of("ip", "netns", "list"))
                .lines()
                .map(line -> line.split(" ", 2)[0])
                .filter(name -> name.startsWith(net.prefix() + "-"))
                .toList();
        ours.forEach(Namespaces::killAll);
        // Deleted explicitly, because the kernel removes it only some time after its peer.
        if (Programs.output(List.of("ip", "-o", "link", "show")).contains(" " + net.deviceOfClients() + "@")) {
            ip("link", "del", net.deviceOfClients());
        }
        ours.forEach(name -> ip("netns", "del", name));
    }

    private static void ip(String... arguments) {
        Programs.output(Stream.concat(Stream.of("ip"), Arrays.stream(arguments)).toList());
    }

    /** Kills whatever runs on the hosts, and removes them. */
    @Override
    public void close() {
        clear();
        try {
            lock.close();
        } catch (IOException alreadyGone) {
            // The lock ends with the process at the latest.
        }
    }
}
