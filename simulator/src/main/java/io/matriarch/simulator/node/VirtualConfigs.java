package io.matriarch.simulator.node;

import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Agent configurations as the production {@code AgentConfigs} builds them, with dummy passwords. */
final class VirtualConfigs {

    private static final EtcdChoice ETCD = new EtcdChoice(List.of());

    private VirtualConfigs() {}

    static AgentConfig of(NodeProfile profile) {
        var passwords = new TreeMap<RoleName, Secret>();
        for (var role : profile.settings().roles()) {
            if (role.passwordRevision() > 0) {
                passwords.put(role.name(), new Secret(role.name().value() + " " + role.passwordRevision()));
            }
        }
        var plain = new AgentConfig(
                        profile.instance(),
                        profile.address(),
                        "/pg",
                        Optional.empty(),
                        ETCD.endpoints(profile.settings().etcdEndpoints()),
                        profile.lease(),
                        profile.settings(),
                        profile.members(),
                        new Secret("postgres"),
                        new Secret("replicator"),
                        passwords)
                .withPaused(Optional.of(true).filter(_ -> profile.paused()));
        var config = profile.rotation()
                .map(step -> plain.with(new PasswordChange(step.mark(), List.of())))
                .orElse(plain);
        return profile.handsOff() ? config.withHandsOff() : config;
    }
}
