package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where and as whom to log in to a node.
 *
 * @param login if it is not the user that runs PostgreSQL, commands are run through sudo
 * @param aliases other names under which the known-hosts file may have the host
 */
record SshRoute(String host, int port, String login, List<String> aliases) {

    /**
     * In the order in which they are tried: as the inventory declares, then without {@code ansible_user}, then without any {@code ansible_*}
     * key. An inventory may hold those keys for Ansible alone, which has other credentials.
     */
    static List<SshRoute> candidates(NodeProfile profile, SshSettings ssh) {
        var settings = profile.settings();
        var names = HostNames.of(settings).namesOf(profile.address());
        var host = settings.value(NamedSetting.SSH_HOST)
                .filter(declared -> names.stream().noneMatch(declared::equalsIgnoreCase))
                .orElse(profile.address().value());
        int port = settings.value(NamedSetting.SSH_PORT).orElse(ssh.port());
        return Stream.of(
                        new SshRoute(
                                host,
                                port,
                                settings.value(NamedSetting.SSH_USER).orElse(ssh.user()),
                                names),
                        new SshRoute(host, port, ssh.user(), names),
                        new SshRoute(profile.address().value(), ssh.port(), ssh.user(), names))
                .distinct()
                .toList();
    }

    String endpoint() {
        return host + " port " + port;
    }
}
