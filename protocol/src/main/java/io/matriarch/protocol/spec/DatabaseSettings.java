package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.DefaultPrivilege;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A cluster's database settings besides its roles and databases.
 *
 * @param privileges the default privileges in declared databases
 * @param farewells databases and roles that are declared to be absent
 * @param access absent where nothing is declared about it
 * @param origin the backup from which the cluster was created; later declarations do not change it
 * @param upstream the server that a standby cluster follows
 * @param tuning absent if PostgreSQL's defaults are kept
 * @param replicator the replication role, if it is not {@link #DEFAULT_REPLICATOR}
 */
@Withers
public record DatabaseSettings(
        List<DefaultPrivilege> privileges,
        List<PendingDrop> farewells,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AccessSpec> access,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PitrSource> origin,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpstreamSpec> upstream,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<TuningSpec> tuning,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RoleName> replicator)
        implements DatabaseSettingsBuilder.With {

    /** The default role with which members stream, clone and rewind. */
    public static final RoleName DEFAULT_REPLICATOR = new RoleName("replicator");

    /** Nothing but PostgreSQL's defaults. */
    public static final DatabaseSettings NONE =
            new DatabaseSettings(List.of(), List.of(), Optional.empty(), Optional.empty());

    public DatabaseSettings {
        privileges = List.copyOf(privileges);
        farewells = List.copyOf(farewells);
    }

    /** For a cluster without an upstream. */
    public DatabaseSettings(
            List<DefaultPrivilege> privileges,
            List<PendingDrop> farewells,
            Optional<AccessSpec> access,
            Optional<PitrSource> origin) {
        this(privileges, farewells, access, origin, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The role with which members stream, clone and rewind. */
    public RoleName replicationRole() {
        return replicator.orElse(DEFAULT_REPLICATOR);
    }

    /** The same with that replication role. */
    public DatabaseSettings withReplicationRole(RoleName role) {
        return withReplicator(Optional.of(role).filter(other -> !other.equals(DEFAULT_REPLICATOR)));
    }

    /** The same in a standby of that server. */
    public DatabaseSettings from(UpstreamSpec other) {
        return withUpstream(Optional.of(other));
    }

    public DatabaseSettings with(AccessSpec other) {
        return withAccess(Optional.of(other));
    }

    public DatabaseSettings with(TuningSpec other) {
        return withTuning(Optional.of(other));
    }

    /** The same in a cluster that archives, whatever {@code pg_pitr.archive} has said. */
    public DatabaseSettings archiving() {
        return withOrigin(origin.map(PitrSource::archiving));
    }

    /** False in a cluster from {@code pg_pitr}, until its inventory says {@code workers: true}. */
    public boolean runsWorkers() {
        return origin.map(PitrSource::runsWorkers).orElse(true);
    }

    /** An inventory can turn archiving and workers on, but an older one must not turn them off again. */
    DatabaseSettings keepingDatesOf(DatabaseSettings before) {
        return with().farewells(farewells.stream()
                        .map(one -> before.farewells.stream()
                                .filter(one::hasSameObject)
                                .findFirst()
                                .orElse(one))
                        .toList())
                .origin(before.origin
                        .map(first -> origin.map(PitrSource::archives).orElse(true) ? first.archiving() : first)
                        .map(first ->
                                origin.map(PitrSource::runsWorkers).orElse(false) ? first.withWorkers(true) : first))
                .build();
    }

    DatabaseSettings datedAt(Instant now) {
        return withFarewells(farewells.stream()
                .map(one -> one.since().isPresent() ? one : new PendingDrop(one.kind(), one.name(), Optional.of(now)))
                .toList());
    }

    /** {@code ClusterSettings} digests this text, and running agents compare the digest, so it must not change. */
    @Override
    public String toString() {
        return "Interior[privileges=%s, farewells=%s, access=%s, origin=%s, upstream=%s, tuning=%s, replicator=%s]"
                .formatted(privileges, farewells, access, origin, upstream, tuning, replicator);
    }
}
