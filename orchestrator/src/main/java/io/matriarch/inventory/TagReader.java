package io.matriarch.inventory;

import io.matriarch.inventory.InventoryNotice.Kind;
import io.matriarch.inventory.yaml.YamlNode.Mapping;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What makes an instance differ from others of its role: {@code pg_offline_query}, {@code pg_weight}, {@code pg_delay}, and {@code patroni_tags} with the
 * names that Patroni gives them. Whom a standby streams from is a member's name there, and an address in {@code pg_upstream}; one that is
 * nobody's is refused, for a cascade that silently falls back to the leader is found when the leader is overloaded.
 */
final class TagReader {

    private static final List<String> TAGS =
            List.of("nofailover", "noloadbalance", "nosync", "clonefrom", "replicatefrom", "failover_priority");
    private static final Pattern TAG = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,62}");
    private static final String TAG_RULE =
            "a tag must be a single word with a string, number or boolean value; the tags with an effect are "
                    + String.join(", ", TAGS);
    private static final String PRIORITY_RULE =
            "failover_priority must be an integer from 0 (same as nofailover) to 1000";
    private static final String MEMBER_RULE =
            "replicatefrom must name another member of the cluster, such as pg-test-2, and must not form a replication cycle";

    private static final Pattern DELAY = Pattern.compile("([0-9]{1,10})\\s*(ms|s|min|h|d)?");
    private static final String DELAY_RULE =
            "pg_delay must be a number with ms, s, min, h or d, such as 1h, and at most 24d";

    private final TypedReader reader;

    TagReader(TypedReader reader) {
        this.reader = reader;
    }

    /** The tags of {@code member}, one of {@code members}. */
    Optional<InstanceTags> read(Identity member, List<Identity> members) {
        var host = member.host();
        var tags = new InstanceTags(
                host.get("pg_offline_query").flatMap(reader::bool).orElse(false),
                host.get("pg_weight")
                        .flatMap(value -> reader.integer(value, 0, 255, "pg_weight must be an integer from 0 to 255"))
                        .map(Math::toIntExact)
                        .orElse(InstanceTags.DEFAULT_WEIGHT),
                Optional.of(patroni(member, members)).filter(some -> !some.equals(PatroniTags.NONE)),
                host.get("pg_delay").flatMap(value -> delay(member, value)),
                new ZoneReader(reader).read(host));
        return Optional.of(tags).filter(some -> !some.equals(InstanceTags.NONE));
    }

    private Optional<Duration> delay(Identity member, Value value) {
        var wanted = interval(value);
        var counts = member.role().filter(DeclaredRole.DELAYED::equals).isPresent();
        // On the primary of a standby cluster it is that one's.
        if (wanted.isPresent() && !counts && !isOfAStandbyCluster(member)) {
            reader.findings()
                    .key(
                            Kind.NOT_ACTED_ON_YET,
                            "pg_delay",
                            value,
                            () -> "pg_delay applies only to instances with pg_role: delayed and to standby clusters");
        }
        return wanted.filter(_ -> counts);
    }

    private static boolean isOfAStandbyCluster(Identity member) {
        return member.role().filter(DeclaredRole.PRIMARY::equals).isPresent()
                && upstreamOf(member).isPresent();
    }

    /** An interval as PostgreSQL reads its own; nothing where it is 0, which is what inventories have that list all variables. */
    Optional<Duration> interval(Value value) {
        var length = reader.text(value, DELAY_RULE)
                .map(DELAY::matcher)
                .filter(Matcher::matches)
                .map(match -> Duration.of(Long.parseLong(match.group(1)), unit(match.group(2))))
                .filter(delay -> delay.toMillis() <= Integer.MAX_VALUE);
        if (length.isEmpty()) {
            return reader.refuse(value, DELAY_RULE);
        }
        return length.filter(delay -> !delay.isZero());
    }

    private static ChronoUnit unit(@Nullable String word) {
        return switch (word) {
            case "d" -> ChronoUnit.DAYS;
            case "h" -> ChronoUnit.HOURS;
            case "min" -> ChronoUnit.MINUTES;
            case "s" -> ChronoUnit.SECONDS;
            case null, default -> ChronoUnit.MILLIS;
        };
    }

    private PatroniTags patroni(Identity member, List<Identity> members) {
        var declared = member.host().get("patroni_tags");
        var mapping =
                declared.flatMap(value -> reader.mapping(value, "patroni_tags must be a mapping of tags to values"));
        var others = new TreeMap<String, String>();
        mapping.ifPresent(tags -> tags.entries().forEach((name, node) -> {
            if (!TAGS.contains(name)) {
                other(name, declared.orElseThrow().field(name, node)).ifPresent(text -> others.put(name, text));
            }
        }));
        var priority = tag(declared, mapping, "failover_priority")
                .flatMap(value -> reader.integer(value, 0, 1_000, PRIORITY_RULE))
                .map(Math::toIntExact);
        var relay = tag(declared, mapping, "replicatefrom")
                .flatMap(value -> reader.named(value, MEMBER_RULE, InstanceId::parse)
                        .flatMap(name -> relay(value, member, name, members)))
                .or(() -> upstream(member, members));
        return new PatroniTags(
                flag(declared, mapping, "nofailover")
                        || priority.filter(value -> value == 0).isPresent(),
                flag(declared, mapping, "noloadbalance"),
                flag(declared, mapping, "nosync"),
                flag(declared, mapping, "clonefrom"),
                relay,
                priority.filter(value -> value > PatroniTags.USUAL_PRIORITY),
                Optional.of(others).filter(some -> !some.isEmpty()).map(Collections::unmodifiableSortedMap));
    }

    /** One that somebody has made up; a slip in one that has a meaning is none. */
    private Optional<String> other(String name, Value value) {
        var plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        var slip = TAGS.stream().anyMatch(tag -> tag.replace("_", "").equals(plain));
        return slip || !TAG.matcher(name).matches() ? reader.refuse(value, TAG_RULE) : reader.text(value, TAG_RULE);
    }

    private boolean flag(Optional<Value> declared, Optional<Mapping> tags, String name) {
        return tag(declared, tags, name).flatMap(reader::bool).orElse(false);
    }

    private static Optional<Value> tag(Optional<Value> declared, Optional<Mapping> tags, String name) {
        return tags.flatMap(mapping -> Optional.ofNullable(mapping.entries().get(name)))
                .map(node -> declared.orElseThrow().field(name, node));
    }

    /** On a primary it makes a standby cluster ({@link UpstreamReader}). */
    private Optional<InstanceId> upstream(Identity member, List<Identity> members) {
        return upstreamOf(member)
                .filter(_ -> member.role()
                        .filter(role -> role == DeclaredRole.PRIMARY)
                        .isEmpty())
                .flatMap(value -> Identity.address(value, reader, UpstreamReader.RULE)
                        .flatMap(address -> at(address, members).or(() -> reader.refuse(value, UpstreamReader.RULE)))
                        .flatMap(name -> relay(value, member, name, members)));
    }

    /** What {@code pg_upstream} says, unless it is empty. */
    static Optional<Value> upstreamOf(Identity member) {
        return member.host()
                .get("pg_upstream")
                .filter(value -> value.text().filter(String::isEmpty).isEmpty())
                .filter(value -> !TypedReader.isNull(value));
    }

    private static Optional<InstanceId> at(NodeAddress address, List<Identity> members) {
        return members.stream()
                .filter(member -> member.address().filter(address::equals).isPresent())
                .flatMap(member -> member.id().stream())
                .findFirst();
    }

    private Optional<InstanceId> relay(Value value, Identity member, InstanceId name, List<Identity> members) {
        var passed = new ArrayList<>(member.id().stream().toList());
        for (var next = Optional.of(name); next.isPresent(); ) {
            var current = next.get();
            var known = members.stream()
                    .filter(other -> other.id().filter(current::equals).isPresent())
                    .findFirst();
            var late = known.flatMap(Identity::role).filter(role -> role == DeclaredRole.DELAYED);
            if (late.isPresent()) {
                return reader.refuse(
                        value,
                        "a delayed replica cannot be the upstream of another replica: it may receive no WAL for the length of its delay");
            }
            if (known.isEmpty() || passed.contains(current)) {
                return reader.refuse(value, MEMBER_RULE);
            }
            passed.add(current);
            next = named(known.get(), members);
        }
        return Optional.of(name);
    }

    /** Whom a member names, unless that is wrong, which is said where it is read. */
    private Optional<InstanceId> named(Identity member, List<Identity> members) {
        var byName = member.host()
                .get("patroni_tags")
                .filter(value -> value.node() instanceof Mapping)
                .flatMap(value -> tag(Optional.of(value), Optional.of((Mapping) value.node()), "replicatefrom"))
                .flatMap(Value::text);
        var byAddress = member.host().get("pg_upstream").flatMap(Value::text).flatMap(reader.addresses()::find);
        return members.stream()
                .filter(other -> byName.isPresent()
                        ? other.id().map(InstanceId::value).equals(byName)
                        : other.address().equals(byAddress) && byAddress.isPresent())
                .flatMap(other -> other.id().stream())
                .findFirst();
    }
}
