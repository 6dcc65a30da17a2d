package io.matriarch.app.system;

import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** Lets the agents of a lab move a virtual IP, as an administrator does it, on those hosts alone. */
public final class AddressSudoRules implements AutoCloseable {

    private static final String RULES = "sudoers.d/matriarch";

    /** What is there takes the place of the same in {@code /etc}. */
    private final List<Path> settingsOfHosts;

    public AddressSudoRules(LabNetwork net, int nodes) throws IOException {
        settingsOfHosts = IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> Path.of("/etc/netns/%s-n%d".formatted(net.prefix(), node)))
                .toList();
        for (var host : settingsOfHosts) {
            Files.createDirectories(host.resolve("sudoers.d"));
            Files.writeString(
                    host.resolve(RULES), "postgres ALL = NOPASSWD: /usr/bin/ip, /usr/sbin/ip, /usr/bin/arping\n");
        }
    }

    @Override
    public void close() throws IOException {
        for (var host : settingsOfHosts) {
            Files.deleteIfExists(host.resolve(RULES));
            Files.deleteIfExists(host.resolve("sudoers.d"));
            Files.deleteIfExists(host);
        }
    }
}
