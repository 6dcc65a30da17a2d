package io.matriarch.protocol.member;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that an agent has to know besides its assignment. It is kept on the node in a file of mode 0600, so that the
 * agent can run without an orchestrator, and is replaced by {@code ToAgent.Configure}.
 *
 * @param baseDirectory everything of this instance lies under {@code <base>/<instance>}
 * @param binDirectory PostgreSQL's programs; found when absent
 * @param etcdEndpoints URLs, tried in turn
 * @param members all instances of the cluster, this one included
 * @param postgresPassword of the superuser {@code postgres}
 * @param replicationPassword of the role {@code replicator}, by which members stream and rewind
 * @param rolePasswords of the declared roles, and of those that sidecars log in as
 * @param backupSecrets for the backup repository, if it needs any
 * @param baselines the SQL that initializes new databases, if any
 * @param former the system identifier of an earlier cluster of this name, whose data were deleted but whose backups may
 *     remain
 * @param paused whether automatic failover is paused; absent if it is not stated
 * @param etcdAccess the credentials for etcd; absent if it needs none
 * @param handsOff true while the agent is to start and reconfigure nothing; absent otherwise
 * @param issuedAt when the orchestrator issued it, by which a journal that is older than this file is recognized;
 *     absent in files of earlier releases
 * @param tls absent where the cluster uses no issued certificates
 * @param passwordChange absent where the system passwords were never rotated
 * @param patroni absent unless the inventory declares credentials for the REST API
 */
@Withers
public record AgentConfig(
        InstanceId instance,
        NodeAddress address,
        String baseDirectory,
        Optional<String> binDirectory,
        List<String> etcdEndpoints,
        LeaseTimings lease,
        ClusterSettings settings,
        List<Member> members,
        Secret postgresPassword,
        Secret replicationPassword,
        SortedMap<RoleName, Secret> rolePasswords,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupSecrets> backupSecrets,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<DatabaseName, Secret>> baselines,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SystemIdentifier> former,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> paused,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<EtcdAccess> etcdAccess,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handsOff,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> issuedAt,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TlsConfig> tls,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PasswordChange> passwordChange,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PatroniApi> patroni)
        implements AgentConfigBuilder.With {

    public AgentConfig {
        etcdEndpoints = List.copyOf(etcdEndpoints);
        members = List.copyOf(members);
        rolePasswords = Collections.unmodifiableSortedMap(new TreeMap<>(rolePasswords));
        baselines = baselines.map(all -> Collections.unmodifiableSortedMap(new TreeMap<>(all)));
    }

    /** This instance's replay delay; empty if it has none. */
    public Optional<Duration> delay() {
        return Member.delay(instance, members, settings);
    }

    public boolean keepsHandsOff() {
        return handsOff.orElse(false);
    }

    /** The same, issued at {@code time}. */
    public AgentConfig issued(Instant time) {
        return withIssuedAt(Optional.of(time));
    }

    /** The same with the write requests of the REST API enabled. */
    public AgentConfig with(PatroniApi api) {
        return withPatroni(Optional.of(api));
    }

    /** The same with a certificate. */
    public AgentConfig with(TlsConfig other) {
        return withTls(Optional.of(other));
    }

    /** The same in a pause with hands off. */
    public AgentConfig withHandsOff() {
        return with().paused(Optional.of(true)).handsOff(Optional.of(true)).build();
    }

    /** Of a cluster whose backups need no secrets. */
    public AgentConfig(
            InstanceId instance,
            NodeAddress address,
            String baseDirectory,
            Optional<String> binDirectory,
            List<String> etcdEndpoints,
            LeaseTimings lease,
            ClusterSettings settings,
            List<Member> members,
            Secret postgresPassword,
            Secret replicationPassword,
            SortedMap<RoleName, Secret> rolePasswords) {
        this(
                instance,
                address,
                baseDirectory,
                binDirectory,
                etcdEndpoints,
                lease,
                settings,
                members,
                postgresPassword,
                replicationPassword,
                rolePasswords,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The same during or after a password rotation. */
    public AgentConfig with(PasswordChange change) {
        return withPasswordChange(Optional.of(change));
    }
}
