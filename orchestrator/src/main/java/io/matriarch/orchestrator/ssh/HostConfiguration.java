package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code config.json} of an instance that has a data directory.
 *
 * @param modifiedAt by the host's clock
 */
public record HostConfiguration(AgentConfig config, Instant modifiedAt) {

    private static final Logger LOG = LoggerFactory.getLogger(HostConfiguration.class);

    /** Empty where there is no data or no usable file: then there is nothing that a new configuration could harm. */
    static Optional<HostConfiguration> of(ScriptOutput answer) {
        try {
            return answer.value("config")
                    .map(json -> new HostConfiguration(
                            ProtocolJson.read(json, AgentConfig.class),
                            Instant.ofEpochSecond(
                                    Long.parseLong(answer.value("modified").orElse("0")))));
        } catch (IllegalArgumentException damaged) {
            LOG.warn("the agent's config.json cannot be parsed and will be replaced: {}", damaged.getMessage());
            return Optional.empty();
        }
    }

    Instant issuedAt() {
        return config.issuedAt().orElse(modifiedAt);
    }

    /** The passwords that are generated or fixed when a cluster is created, by their names in the secret store. */
    SortedMap<String, Secret> systemPasswords() {
        var passwords = new TreeMap<String, Secret>();
        passwords.put("postgres", config.postgresPassword());
        passwords.put("replicator", config.replicationPassword());
        Optional.ofNullable(config.rolePasswords().get(MetricsSpec.ROLE.name()))
                .ifPresent(password -> passwords.put(SecretNames.of(MetricsSpec.ROLE.name()), password));
        if (config.settings().usesExternalEtcd()) {
            passwords.putAll(EtcdSecrets.of(config.etcdAccess().orElse(EtcdAccess.OPEN)));
            passwords.values().removeIf(secret -> secret.value().isEmpty());
        }
        config.patroni()
                .filter(_ -> config.settings()
                        .value(NamedSetting.REST_KEEPS_PASSWORD)
                        .orElseThrow())
                .ifPresent(api -> passwords.put(SecretNames.REST_API, api.password()));
        return passwords;
    }

    /** Whether it says what {@code state} declares for its instance. */
    boolean isOf(ClusterState state) {
        var members = state.instances().values().stream()
                .map(instance -> Member.of(instance.spec()))
                .toList();
        return declares(
                state.settingsOf(config.instance()),
                members,
                state.paused(),
                state.handsOff().isPresent());
    }

    boolean isOf(NodeProfile profile) {
        return declares(profile.settings(), profile.members(), profile.paused(), profile.handsOff());
    }

    private boolean declares(ClusterSettings settings, List<Member> members, boolean paused, boolean handsOff) {
        return hasSettings(settings)
                && declared(config.members()).equals(declared(members))
                && isPaused() == paused
                && config.keepsHandsOff() == handsOff;
    }

    private static List<Member> declared(List<Member> members) {
        return members.stream()
                .map(member -> member.with(Optional.empty(), false))
                .toList();
    }

    private boolean hasSettings(ClusterSettings settings) {
        return SecretRevisions.withoutId(config.settings()).equals(SecretRevisions.withoutId(settings));
    }

    private boolean isPaused() {
        return config.paused().orElse(false);
    }

    NewerConfiguration newerThan(NodeProfile profile, boolean hasOtherPasswords) {
        var differences = new ArrayList<String>();
        if (hasOtherPasswords) {
            differences.add("other system passwords");
        }
        if (!hasSettings(profile.settings())) {
            differences.add("other settings or role passwords");
        }
        if (!config.members().equals(profile.members())) {
            differences.add(config.members().stream()
                    .map(member -> member.instance().value())
                    .collect(Collectors.joining(", ", "other instances, roles or tags (", ")")));
        }
        if (isPaused() != profile.paused() || config.keepsHandsOff() != profile.handsOff()) {
            differences.add(config.keepsHandsOff() ? "paused with --hands-off" : isPaused() ? "paused" : "not paused");
        }
        return new NewerConfiguration(
                config.instance(), issuedAt(), config.members(), isPaused(), config.keepsHandsOff(), differences);
    }
}
