package io.matriarch.host;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.VirtualAddressSpec;
import io.matriarch.ssh.AgentUnit.RootFile;

/** The sudo rule for the commands with which an agent moves a virtual IP. A rule for all of {@code ip} would grant a root shell. */
record VirtualIpRule(String user, InstanceId instance, VirtualAddressSpec vip) {

    RootFile file() {
        var address = vip.address().value().replace(":", "\\:");
        var prefixed = vip.withPrefix().replace(":", "\\:");
        var commands = String.join(
                ", ",
                "/usr/sbin/ip -o address show *",
                "/usr/sbin/ip address replace %s dev *".formatted(prefixed),
                "/usr/sbin/ip address del %s dev *".formatted(prefixed),
                "/usr/bin/arping -U -c 2 -w 2 -I * " + address);
        return new RootFile(
                "/etc/sudoers.d/matriarch-vip-" + instance.value(),
                "440",
                "%s ALL=(root) NOPASSWD: %s\n".formatted(user, commands));
    }

    /** One of the commands, to ask sudo whether it is allowed by this or any other rule. */
    String example() {
        return "ip address del %s dev %s"
                .formatted(vip.withPrefix(), vip.networkInterface().orElse("eth0"));
    }
}
