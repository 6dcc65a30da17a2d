package io.matriarch.app.testing;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import java.util.List;
import java.util.stream.Stream;

/** One more network namespace on the switch of a lab, which removes it and its processes when it is closed. */
public record LabMachine(LabNetwork net, String name, String address) {

    /** @param number the last part of its address */
    public static LabMachine add(LabNetwork net, String name, int number) {
        var machine = new LabMachine(net, name, net.range() + "." + number);
        var namespace = machine.namespace();
        ip("netns", "add", namespace);
        ip("-n", namespace, "link", "set", "lo", "up");
        ip("-n", machine.hub(), "link", "add", "v-" + name, "type", "veth", "peer", "name", "eth0", "netns", namespace);
        ip("-n", machine.hub(), "link", "set", "v-" + name, "master", "br0", "up");
        ip("-n", namespace, "addr", "add", machine.address + "/24", "dev", "eth0");
        ip("-n", namespace, "link", "set", "eth0", "up");
        return machine;
    }

    /** {@code command} as it is run on this machine. */
    public List<String> command(List<String> command) {
        return Stream.concat(Stream.of("ip", "netns", "exec", namespace()), command.stream())
                .toList();
    }

    /** Drops all its packets, without a reset. */
    public void cut(boolean cut) {
        ip("-n", hub(), "link", "set", "v-" + name, cut ? "down" : "up");
    }

    /** Drops what it receives from one address. */
    public void block(String source, boolean block) {
        Programs.output(command(List.of("iptables", "-w", block ? "-A" : "-D", "INPUT", "-s", source, "-j", "DROP")));
    }

    /** Sends a signal, such as {@code STOP}, to all its processes. */
    public void signal(String signal) {
        var processes = Programs.output(List.of("ip", "netns", "pids", namespace()));
        // One of them may exit in between.
        Programs.output(Stream.concat(Stream.of("sh", "-c", "kill -s \"$0\" \"$@\" || true", signal), processes.lines())
                .toList());
    }

    private String namespace() {
        return net.prefix() + "-" + name;
    }

    private String hub() {
        return net.prefix() + "-sw";
    }

    private static void ip(String... arguments) {
        Programs.output(Stream.concat(Stream.of("ip"), Stream.of(arguments)).toList());
    }
}
