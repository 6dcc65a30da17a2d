package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.value.OnClockCorrection;
import io.matriarch.protocol.value.Require;
import io.matriarch.protocol.value.Withers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The settings of a whole cluster.
 *
 * @param rto bound on the write outage of a failover ({@code pg_rto})
 * @param rpoBytes bound on acknowledged bytes that a failover may lose ({@code pg_rpo}); 0 = nothing, quorum mode
 * @param namespace prefix of its keys in etcd, with a slash at both ends ({@code pg_namespace})
 * @param port where PostgreSQL listens ({@code pg_port})
 * @param restPort where the agent serves the read-only REST endpoints
 * @param majorVersion PostgreSQL's major version ({@code pg_version}); the newest tested one that is installed when
 *     absent
 * @param checksums whether data pages are checksummed ({@code pg_checksum})
 * @param parameters the declared PostgreSQL parameters, by name ({@code pg_parameters})
 * @param etcdEndpoints URLs of the inventory's group {@code etcd}; empty when the orchestrator's own are to be used
 * @param periphery the sidecar settings; absent in older journals
 * @param interior the database settings besides roles and databases; absent in older journals
 * @param safeguard whether {@code remove --delete-data} and the drop of a database or schema are refused ({@code
 *     pg_safeguard}); absent when nothing is declared about it
 * @param named the declared values of {@link NamedSetting}s by key; absent when there are none
 */
@Withers
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record ClusterSettings(
        Duration rto,
        long rpoBytes,
        String namespace,
        int port,
        int restPort,
        Optional<Integer> majorVersion,
        boolean checksums,
        String encoding,
        String locale,
        SortedMap<String, String> parameters,
        List<RoleSpec> roles,
        List<DatabaseSpec> databases,
        List<String> etcdEndpoints,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SidecarSettings> periphery,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DatabaseSettings> interior,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> safeguard,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, String>> named)
        implements ClusterSettingsBuilder.With {

    public static final Duration DEFAULT_RTO = Duration.ofSeconds(30);
    public static final long DEFAULT_RPO_BYTES = 1_048_576;

    public ClusterSettings {
        Require.that(rto.isPositive(), "pg_rto must be positive, not %s", rto);
        Require.that(rpoBytes >= 0, "pg_rpo must be 0 or more, not %s", rpoBytes);
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        roles = List.copyOf(roles);
        databases = List.copyOf(databases);
        etcdEndpoints = List.copyOf(etcdEndpoints);
        named = named.filter(all -> !all.isEmpty()).map(all -> Collections.unmodifiableSortedMap(new TreeMap<>(all)));
    }

    /** Without sidecars or further database settings. */
    public ClusterSettings(
            Duration rto,
            long rpoBytes,
            String namespace,
            int port,
            int restPort,
            Optional<Integer> majorVersion,
            boolean checksums,
            String encoding,
            String locale,
            SortedMap<String, String> parameters,
            List<RoleSpec> roles,
            List<DatabaseSpec> databases,
            List<String> etcdEndpoints) {
        this(
                rto,
                rpoBytes,
                namespace,
                port,
                restPort,
                majorVersion,
                checksums,
                encoding,
                locale,
                parameters,
                roles,
                databases,
                etcdEndpoints,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The sidecar settings. */
    public SidecarSettings sidecars() {
        return periphery.orElse(SidecarSettings.NONE);
    }

    /** The declared roles, and those that sidecars log in as. */
    public List<RoleSpec> allRoles() {
        var needed = sidecars().metrics().stream()
                .map(_ -> MetricsSpec.ROLE)
                .filter(ours -> role(ours.name()).isEmpty());
        return Stream.concat(roles.stream(), needed).toList();
    }

    /** The database settings besides roles and databases. */
    public DatabaseSettings databaseSettings() {
        return interior.orElse(DatabaseSettings.NONE);
    }

    /**
     * A digest of all that these settings say of PostgreSQL's configuration, by which a server reports which settings
     * it has loaded. Running agents compare it, so the digested text must not change.
     */
    public String parameterDigest() {
        return digest(parameters + " archived=" + sidecars().backups().isPresent()
                + databaseSettings().tuning().map(TuningSpec::toString).orElse("")
                + sidecars().listen().map(" listens=%s"::formatted).orElse("")
                + (usesTls() ? " tls" : "") + (databaseSettings().runsWorkers() ? "" : " no workers")
                + new DefaultParameters(this).mark());
    }

    /**
     * The same for roles, databases, privileges and access rules. It digests {@code toString()} of their records, so
     * the names and the order of their components must not change.
     */
    public String databaseObjectsDigest() {
        var poolerAuthUsers = poolerAuthUsers();
        return digest(List.of(allRoles(), databases, databaseSettings())
                + (poolerAuthUsers.isEmpty() ? "" : poolerAuthUsers.toString())
                + declared(NamedSetting.OPTIONAL_EXTENSIONS).orElse("")
                + declared(NamedSetting.PASSWORD_METHOD).orElse(""));
    }

    /** The extensions that its hosts have to have, whether or not a database has them. */
    public SortedSet<String> extensions() {
        var extensions = new TreeSet<>(sidecars().extensions().orElse(List.of()));
        databases.forEach(database -> extensions.addAll(database.extensions()));
        return extensions;
    }

    /** PgBouncer's {@code auth_user} for each database that has one. The others admit only declared roles. */
    public SortedMap<DatabaseName, RoleName> poolerAuthUsers() {
        var poolerAuthUsers = new TreeMap<DatabaseName, RoleName>();
        sidecars().pooler().stream()
                .flatMap(pooler -> pooler.databases().stream())
                .forEach(database -> database.asker().ifPresent(role -> poolerAuthUsers.put(database.name(), role)));
        return poolerAuthUsers;
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** The settings of an inventory that declares none. */
    public static ClusterSettings defaults() {
        return new ClusterSettings(
                DEFAULT_RTO,
                DEFAULT_RPO_BYTES,
                "/pg/",
                5432,
                8008,
                Optional.empty(),
                true,
                "UTF8",
                "C",
                new TreeMap<>(),
                List.of(),
                List.of(),
                List.of());
    }

    public Optional<RoleSpec> role(RoleName name) {
        return roles.stream().filter(role -> role.name().equals(name)).findFirst();
    }

    public Optional<DatabaseSpec> database(DatabaseName name) {
        return databases.stream()
                .filter(database -> database.name().equals(name))
                .findFirst();
    }

    /** These settings with other bounds on outage and loss. */
    public ClusterSettings withRtoAndRpo(Duration otherRto, long otherRpoBytes) {
        return with().rto(otherRto).rpoBytes(otherRpoBytes).build();
    }

    /** These settings after a major upgrade. */
    public ClusterSettings withMajorVersion(int major) {
        return withMajorVersion(Optional.of(major));
    }

    public ClusterSettings withPeriphery(SidecarSettings other) {
        return withPeriphery(Optional.of(other));
    }

    public ClusterSettings withInterior(DatabaseSettings other) {
        return withInterior(Optional.of(other));
    }

    /** These settings with other values of named settings. */
    public ClusterSettings withNamed(SortedMap<String, String> others) {
        return withNamed(Optional.of(others));
    }

    /** The text that is declared for {@code setting}. */
    public Optional<String> declared(NamedSetting<?> setting) {
        return named.map(all -> all.get(setting.key()));
    }

    /** The declared value of {@code setting}, or its default; empty if it has neither. */
    public <T> Optional<T> value(NamedSetting<T> setting) {
        return setting.parser().apply(declared(setting).orElse(setting.byDefault()));
    }

    /** Whether PostgreSQL and PgBouncer serve issued certificates, and members verify each other. */
    public boolean usesTls() {
        return value(NamedSetting.TLS).orElse(false);
    }

    /** Whether the REST port serves HTTPS, with an issued certificate or the user's own. */
    public boolean servesHttps() {
        return usesHttps() || declared(NamedSetting.REST_CERTFILE).isPresent();
    }

    /** Whether the cluster has an etcd and credentials of its own ({@code pg_etcd_external}). */
    public boolean usesExternalEtcd() {
        return value(NamedSetting.ETCD_EXTERNAL).orElse(false);
    }

    /** Whether the agents' REST port serves HTTPS with issued certificates. */
    public boolean usesHttps() {
        return value(NamedSetting.REST_TLS).orElse(false);
    }

    /** Whether no command may delete its data. */
    @JsonIgnore
    public boolean isGuarded() {
        return safeguard.orElse(false);
    }

    /**
     * These settings with the dates that {@code before} has for its drops and password expiries, which count from their
     * first declaration. An expiry that has passed starts again, as does that of a newer password.
     */
    public ClusterSettings keepingDatesOf(ClusterSettings before, Instant now) {
        var dated = withRoles(roles.stream()
                .map(role -> before.role(role.name())
                        .filter(former -> former.passwordRevision() >= role.passwordRevision())
                        .map(former -> role.mapDetails(details -> details.keepingDatesOf(former.detailsOrNone(), now)))
                        .orElse(role))
                .toList());
        return interior.isPresent() || !before.databaseSettings().runsWorkers()
                ? dated.withInterior(databaseSettings().keepingDatesOf(before.databaseSettings()))
                : dated;
    }

    /** These settings with {@code now} as the date of the drops and password expiries that have none. */
    public ClusterSettings datedAt(Instant now) {
        var dated = withRoles(roles.stream()
                .map(role -> role.mapDetails(details -> details.datedAt(now)))
                .toList());
        return interior.map(databaseSettings -> dated.withInterior(databaseSettings.datedAt(now)))
                .orElse(dated);
    }
}
