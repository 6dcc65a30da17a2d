package io.matriarch.host;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.VirtualAddressSpec;
import io.matriarch.ssh.AgentUnit.RootFile;
import java.util.Locale;

/** The sudo rule for the commands with which an agent moves a virtual IP. A rule for all of {@code ip} would grant a root shell. */
record VirtualIpRule(String user, InstanceId instance, VirtualAddressSpec vip) {

    /** The address is refreshed three times a second. By default sudo logs three lines each time, and on Debian it waits for DNS. */
    RootFile file() {
        var address = vip.address().value().replace(":", "\\:");
        var prefixed = vip.withPrefix().replace(":", "\\:");
        var refresh =
                "MATRIARCH_VIP_" + instance.value().toUpperCase(Locale.ROOT).replace('-', '_');
        var commands = String.join(
                ", ",
                "/usr/sbin/ip -o address show *",
                refresh,
                "/usr/sbin/ip address del %s dev *".formatted(prefixed),
                "/usr/bin/arping -U -c 2 -w 2 -I * " + address);
        return new RootFile("/etc/sudoers.d/matriarch-vip-" + instance.value(), "440", """
            Cmnd_Alias %2$s = /usr/sbin/ip address replace %3$s dev *
            Defaults!%2$s !syslog, !pam_session
            Defaults:%1$s !fqdn
            %1$s ALL=(root) NOPASSWD: %4$s
            """.formatted(
                        user, refresh, prefixed, commands));
    }

    /** One of the commands, to ask sudo whether it is allowed by this or any other rule. */
    String example() {
        return "ip address del %s dev %s"
                .formatted(vip.withPrefix(), vip.networkInterface().orElse("eth0"));
    }
}
