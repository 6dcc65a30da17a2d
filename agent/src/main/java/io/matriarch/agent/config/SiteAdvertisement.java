package io.matriarch.agent.config;

import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.value.Withers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a server shows the other site, in a parameter of its own. So a site needs no port, password or certificate
 * besides those of replication.
 *
 * @param peer the cluster that it takes for the other site
 * @param clients a digest of what its pooler serves; absent if it forwards no clients
 * @param traits absent if the other site runs 0.3.0 or older
 */
@Withers
public record SiteAdvertisement(
        ClusterName peer,
        SiteRecord record,
        Optional<Integer> poolerPort,
        Optional<NodeAddress> virtualIp,
        Optional<String> clients,
        boolean promotable,
        boolean delayed,
        Optional<Traits> traits)
        implements SiteAdvertisementBuilder.With {

    /**
     * What should be equal at both sites.
     *
     * @param renamesStatements whether its PgBouncer gives prepared statements names of its own
     * @param poolModes a digest of the modes of all pools
     * @param monitor a digest of the monitoring role's password, or {@code -}
     */
    public record Traits(boolean renamesStatements, String poolModes, String monitor) {

        /** Whether both sites have a password for the monitoring role, and not the same. */
        public boolean hasOtherMonitorPassword(Traits other) {
            return !monitor.equals(ABSENT) && !other.monitor.equals(ABSENT) && !monitor.equals(other.monitor);
        }
    }

    public static final String PARAMETER = "matriarch.site";

    private static final String ABSENT = "-";
    private static final int FIELDS = 7;
    private static final int FIELDS_WITH_TRAITS = 10;

    /** Any user can read the parameter, so the digest is too short to confirm a guessed password. */
    private static final int DIGEST_DIGITS = 4;

    public static Optional<SiteAdvertisement> of(ServerSettings settings) {
        var cluster = settings.cluster();
        var pooler = cluster.sidecars().pooler();
        return SitePair.of(cluster)
                .map(pair -> new SiteAdvertisement(
                        pair.peer(),
                        SiteRecord.of(cluster),
                        pooler.map(PoolerSpec::port),
                        cluster.sidecars().virtualAddress().map(VirtualIpSpec::address),
                        Optional.of(pooler.map(spec -> digest(spec, settings)).orElse("none"))
                                .filter(_ -> pair.forwards()),
                        Member.of(settings.instance(), settings.members())
                                .filter(self ->
                                        self.mayBePromoted() && !self.patroni().nofailover())
                                .isPresent(),
                        MemberSettings.delay(settings).isPresent(),
                        Optional.empty()));
    }

    SiteAdvertisement withTraits(ServerSettings settings, boolean renamesStatements) {
        var modes = settings.cluster().sidecars().pooler().stream()
                .flatMap(pooler -> Stream.of(
                                Stream.of(pooler.mode().name()),
                                pooler.databases().stream()
                                        .map(database -> database.name() + "="
                                                + database.mode().orElse(pooler.mode())),
                                pooler.users().stream().map(user -> user.name() + ":" + word(user.mode())))
                        .flatMap(Stream::sorted));
        var monitor = Optional.ofNullable(settings.rolePasswords().get(MetricsSpec.ROLE.name()))
                .map(password -> digest(Stream.of(password.value()), settings));
        return withTraits(Optional.of(new Traits(renamesStatements, digest(modes, settings), word(monitor))));
    }

    private static String digest(PoolerSpec pooler, ServerSettings settings) {
        var databases = pooler.databases().stream()
                .map(database -> database.name().value())
                .sorted();
        var users = pooler.users().stream()
                .map(PoolerSpec.PooledUser::name)
                .sorted()
                .map(name -> name + "="
                        + Optional.ofNullable(settings.rolePasswords().get(name))
                                .map(Secret::value)
                                .orElse(""));
        // A site that demands SCRAM admits no user whose password the other has stored as MD5.
        var method = settings.cluster().value(NamedSetting.PASSWORD_METHOD).filter("md5"::equals).stream();
        return digest(Stream.concat(Stream.concat(databases, users), method), settings);
    }

    private static String digest(Stream<String> parts, ServerSettings settings) {
        var text = parts.collect(
                Collectors.joining("\0", "", settings.replicationPassword().value()));
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, DIGEST_DIGITS);
    }

    String text() {
        return String.join(
                        " ",
                        peer.value(),
                        record.text(),
                        word(poolerPort),
                        word(virtualIp),
                        word(clients),
                        Boolean.toString(promotable),
                        Boolean.toString(delayed))
                + traits.map(more -> " %s %s %s".formatted(more.renamesStatements(), more.poolModes(), more.monitor()))
                        .orElse("");
    }

    private static String word(Optional<?> value) {
        return value.map(Object::toString).orElse(ABSENT);
    }

    /** A later release may append fields. */
    public static Optional<SiteAdvertisement> parse(String text) {
        var fields = text.split(" ", -1);
        try {
            return fields.length < FIELDS
                    ? Optional.empty()
                    : SiteRecord.parse(fields[1])
                            .map(record -> new SiteAdvertisement(
                                    new ClusterName(fields[0]),
                                    record,
                                    value(fields[2]).map(Integer::parseInt),
                                    value(fields[3]).map(NodeAddress::new),
                                    value(fields[4]),
                                    Boolean.parseBoolean(fields[5]),
                                    Boolean.parseBoolean(fields[6]),
                                    fields.length < FIELDS_WITH_TRAITS
                                            ? Optional.empty()
                                            : Optional.of(new Traits(
                                                    Boolean.parseBoolean(fields[7]), fields[8], fields[9]))));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Optional<String> value(String word) {
        return Optional.of(word).filter(_ -> !word.equals(ABSENT));
    }
}
