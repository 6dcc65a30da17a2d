package io.matriarch.orchestrator.prepare;

import io.matriarch.orchestrator.ssh.AgentUnit.RootFile;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.util.Locale;

/** The sudo rule for the commands with which an agent moves a virtual IP. A rule for all of {@code ip} would grant a root shell. */
record VirtualIpRule(String user, InstanceId instance, VirtualIpSpec vip) {

    String path() {
        return "/etc/sudoers.d/matriarch-vip-" + instance.value();
    }

    /**
     * The address is refreshed three times a second. By default sudo logs three lines each time, and on Debian it waits for DNS.
     * sudo-rs refuses the settings against that log, and allows {@code *} only as the last argument.
     */
    RootFile file(boolean isSudoRs) {
        var address = vip.address().value().replace(":", "\\:");
        var prefixed = vip.withPrefix().replace(":", "\\:");
        var refresh =
                "MATRIARCH_VIP_" + instance.value().toUpperCase(Locale.ROOT).replace('-', '_');
        var commands = String.join(
                ", ",
                "/usr/sbin/ip -o address show *",
                refresh,
                "/usr/sbin/ip address del %s dev *".formatted(prefixed),
                "/usr/bin/arping -U -c 2 -w 2 -I *" + (isSudoRs ? "" : " " + address));
        var quiet = isSudoRs ? "" : "Defaults!%s !syslog, !pam_session\n".formatted(refresh);
        return new RootFile(path(), "440", """
                Cmnd_Alias %2$s = /usr/sbin/ip address replace %3$s dev *
                %5$sDefaults:%1$s !fqdn
                %1$s ALL=(root) NOPASSWD: %4$s
                """.formatted(user, refresh, prefixed, commands, quiet));
    }

    /** Before 0.2.13 sudo-rs takes {@code *} literally, and its visudo does not object. */
    static boolean lacksWildcards(String sudoRsVersion) {
        return sudoRsVersion.matches("0\\.(1\\.\\d+|2\\.(\\d|1[0-2]))(\\D.*)?");
    }

    /** One of the commands, to ask sudo whether it is allowed by this or any other rule. */
    String example() {
        return "ip address del %s dev %s"
                .formatted(vip.withPrefix(), vip.networkInterface().orElse("eth0"));
    }
}
