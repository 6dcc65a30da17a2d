package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.Identity;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.Yaml11Integer;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSettings;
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
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads an instance's {@code pg_offline_query}, {@code pg_weight}, {@code pg_delay} and {@code patroni_tags}. A
 * cascading standby names its upstream in {@code replicatefrom}, or by address in {@code pg_upstream}. An unknown
 * upstream is refused, because a silent fallback to the primary would be noticed only when the primary is overloaded.
 */
public final class TagReader {

    private static final List<String> TAGS =
            List.of("nofailover", "noloadbalance", "nosync", "clonefrom", "replicatefrom", "failover_priority");
    private static final String NOSTREAM = "nostream";
    private static final String SYNC_PRIORITY = "sync_priority";
    private static final int HIGHEST_SYNC_PRIORITY = 9_999;
    private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9][0-9]{0,17})\\.[0-9]{1,18}");
    private static final Pattern TAG = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,62}");
    private static final String WITH_EFFECT = String.join(", ", TAGS) + ", sync_priority, nostream";
    private static final String TAG_RULE =
            "a tag must be a single word with a string, number or boolean value; the tags with an effect are "
                    + WITH_EFFECT;
    private static final String PRIORITY_RULE =
            "failover_priority must be an integer from 0 (same as nofailover) to 1000";
    private static final String MEMBER_RULE =
            "replicatefrom must name another member of the cluster, such as pg-test-2, and must not form a replication cycle";

    private static final Pattern DELAY = Pattern.compile("([0-9]{1,10})\\s*(ms|s|min|h|d)?");
    private static final String DELAY_RULE =
            "pg_delay must be a number with ms, s, min, h or d, such as 1h, and at most 24d";

    private final TypedReader reader;

    public TagReader(TypedReader reader) {
        this.reader = reader;
    }

    /** The tags of {@code member}, one of {@code members}. */
    public Optional<InstanceTags> read(Identity member, List<Identity> members, ClusterSettings cluster) {
        var host = member.host();
        var tags = new InstanceTags(
                host.get("pg_offline_query").flatMap(reader::bool).orElse(false),
                host.get("pg_weight")
                        .flatMap(value -> reader.integer(value, 0, 255, "pg_weight must be an integer from 0 to 255"))
                        .map(Math::toIntExact)
                        .orElse(InstanceTags.DEFAULT_WEIGHT),
                Optional.of(patroni(member, members, cluster)).filter(some -> !some.equals(PatroniTags.NONE)),
                host.get("pg_delay").flatMap(value -> delay(member, value)),
                new ZoneReader(reader).read(host));
        return Optional.of(tags).filter(some -> !some.equals(InstanceTags.NONE));
    }

    public void noteSyncTagsInAsyncMode(Identity member) {
        tag(member, SYNC_PRIORITY).ifPresent(value -> noEffect(value, SYNC_PRIORITY, "pg_rpo is not 0"));
        tag(member, "nosync")
                .filter(_ -> isSet(member, "nosync"))
                .ifPresent(value -> noEffect(value, "nosync", "pg_rpo is not 0"));
    }

    private Optional<Duration> delay(Identity member, Value value) {
        var wanted = interval(value);
        var counts = member.role().filter(DeclaredRole.DELAYED::equals).isPresent();
        // On the primary of a standby cluster, it delays the whole cluster.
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

    /** Parses an interval in PostgreSQL's syntax. Empty for 0, which inventories that list all variables have. */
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

    private PatroniTags patroni(Identity member, List<Identity> members, ClusterSettings cluster) {
        var others = new TreeMap<String, String>();
        var typed = new TreeSet<String>();
        member.host()
                .get("patroni_tags")
                .ifPresent(declared -> reader.mapping(declared, "patroni_tags must be a mapping of tags to values")
                        .ifPresent(tags -> tags.entries().forEach((name, node) -> {
                            if (!TAGS.contains(name) && !name.equals(NOSTREAM) && !name.equals(SYNC_PRIORITY)) {
                                var value = declared.field(name, node);
                                other(name, value).ifPresent(text -> others.put(name, text));
                                literal(value).ifPresent(_ -> typed.add(name));
                            }
                        })));
        var nostream = nostream(member, members, cluster);
        if (nostream) {
            others.put(NOSTREAM, "true");
            typed.add(NOSTREAM);
        }
        var syncPriority = tag(member, SYNC_PRIORITY).flatMap(this::syncPriority);
        var nosync = isExcluded(member, "nosync", SYNC_PRIORITY, syncPriority);
        syncPriority.ifPresent(priority -> {
            others.put(SYNC_PRIORITY, Integer.toString(nosync ? priority : Math.max(1, priority)));
            typed.add(SYNC_PRIORITY);
        });
        var priority = tag(member, "failover_priority")
                .flatMap(value -> reader.integer(value, 0, 1_000, PRIORITY_RULE))
                .map(Math::toIntExact);
        var nofailover = isExcluded(member, "nofailover", "failover_priority", priority);
        var clonefrom = flag(member, "clonefrom").orElse(false);
        if (clonefrom && nostream) {
            noEffect(tag(member, "clonefrom").orElseThrow(), "clonefrom", "the instance is tagged nostream");
        }
        return new PatroniTags(
                nofailover || nostream,
                flag(member, "noloadbalance").orElse(false),
                nosync || nostream,
                clonefrom && !nostream,
                replicatefrom(member, members, cluster),
                priority.filter(value -> value > PatroniTags.DEFAULT_PRIORITY || (value == 0 && !nofailover)),
                Optional.of(others).filter(some -> !some.isEmpty()).map(Collections::unmodifiableSortedMap),
                Optional.of(typed));
    }

    /** A priority of 0 sets the flag, unless that is declared too. */
    private boolean isExcluded(Identity member, String flag, String priorityTag, Optional<Integer> priority) {
        var declared = flag(member, flag);
        var implied = priority.map(value -> value == 0);
        if (declared.isPresent() && implied.isPresent() && !declared.equals(implied)) {
            reader.findings()
                    .adjusted(
                            tag(member, flag).orElseThrow(),
                            "%s: %s overrides %s: %d"
                                    .formatted(flag, declared.get(), priorityTag, priority.orElseThrow()));
        }
        return declared.or(() -> implied).orElse(false);
    }

    /** Earlier releases accepted any string for this tag and for nostream, so an invalid one is a notice. */
    private Optional<Integer> syncPriority(Value value) {
        var number = written(value)
                .filter(text -> text.matches("-?[0-9]{1,18}"))
                .map(Long::parseLong)
                .filter(priority -> priority <= HIGHEST_SYNC_PRIORITY);
        if (number.isEmpty()) {
            noEffect(value, SYNC_PRIORITY, "it must be an integer of at most " + HIGHEST_SYNC_PRIORITY);
        }
        return number.map(priority -> Math.toIntExact(Math.max(0, priority)));
    }

    private boolean nostream(Identity member, List<Identity> members, ClusterSettings cluster) {
        tag(member, NOSTREAM).ifPresent(value -> {
            if (written(value).flatMap(TypedReader::truth).isEmpty()) {
                noEffect(value, NOSTREAM, "it must be true or false");
            } else if (isSet(member, NOSTREAM)) {
                whyItStreams(member, members, cluster)
                        .ifPresentOrElse(
                                why -> noEffect(value, NOSTREAM, why),
                                () -> reader.findings()
                                        .adjusted(
                                                value,
                                                "nostream implies nofailover and nosync, and needs a backup repository that all hosts share"));
            }
        });
        return isNostream(member, members, cluster);
    }

    private static boolean isNostream(Identity member, List<Identity> members, ClusterSettings cluster) {
        return isSet(member, NOSTREAM) && whyItStreams(member, members, cluster).isEmpty();
    }

    private static Optional<String> whyItStreams(Identity member, List<Identity> members, ClusterSettings cluster) {
        if (member.role().filter(DeclaredRole.PRIMARY::equals).isPresent()) {
            return Optional.of("the instance has pg_role: primary");
        }
        if (members.stream().anyMatch(TagReader::isOfAStandbyCluster)) {
            return Optional.of("a standby cluster archives no WAL");
        }
        if (cluster.sidecars()
                .backups()
                .filter(backups -> backups.directory().isPresent() || backups.isRemote(1) || backups.isRemote(2))
                .isEmpty()) {
            return Optional.of("the cluster has no shared backup repository");
        }
        return Optional.of("commits need this instance as a synchronous standby")
                .filter(_ -> cluster.rpoBytes() == 0
                        && members.stream().filter(TagReader::mayAcknowledge).count() < 2);
    }

    private static boolean mayAcknowledge(Identity member) {
        return !isSet(member, NOSTREAM)
                && !isSet(member, "nosync")
                && tag(member, SYNC_PRIORITY)
                        .flatMap(TagReader::written)
                        .filter(text -> text.matches("0|-.*"))
                        .isEmpty()
                && member.role().filter(DeclaredRole.DELAYED::equals).isEmpty();
    }

    private Optional<InstanceId> replicatefrom(Identity member, List<Identity> members, ClusterSettings cluster) {
        var tag = tag(member, "replicatefrom");
        var cascadeUpstream = tag.flatMap(value -> reader.text(value, MEMBER_RULE)
                        .flatMap(name -> memberNamed(name, members).or(() -> reader.refuse(value, MEMBER_RULE)))
                        .flatMap(id -> cascadeUpstream(value, member, id, members)))
                .or(() -> upstream(member, members));
        if (cascadeUpstream.isPresent()
                && members.stream()
                        .filter(other ->
                                other.id().equals(cascadeUpstream) || other.id().equals(member.id()))
                        .anyMatch(other -> isNostream(other, members, cluster))) {
            noEffect(
                    tag.or(() -> upstreamOf(member)).orElseThrow(),
                    "cascading replication",
                    "the instance or its upstream is tagged nostream");
            return Optional.empty();
        }
        return cascadeUpstream;
    }

    /** The member with that {@code patroni_name}, or else with that id. */
    private static Optional<InstanceId> memberNamed(String name, List<Identity> members) {
        return members.stream()
                .filter(member -> member.host()
                        .get("patroni_name")
                        .flatMap(TagReader::written)
                        .equals(Optional.of(name)))
                .flatMap(member -> member.id().stream())
                .findFirst()
                .or(() -> members.stream()
                        .flatMap(member -> member.id().stream())
                        .filter(id -> id.value().equals(name))
                        .findFirst());
    }

    private void noEffect(Value value, String what, String why) {
        reader.findings().adjusted(value, "%s has no effect: %s".formatted(what, why));
    }

    /** A custom tag. A misspelling of a known tag is refused. */
    private Optional<String> other(String name, Value value) {
        var plain = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        var misspelt = TAGS.stream().anyMatch(tag -> tag.replace("_", "").equals(plain));
        if (misspelt || !TAG.matcher(name).matches()) {
            return reader.refuse(value, TAG_RULE);
        }
        reader.findings()
                .key(
                        Kind.ADJUSTED,
                        "patroni_tags." + name,
                        value,
                        () -> "%s is a custom tag, which only health checks use".formatted(name));
        return literal(value).or(() -> reader.text(value, TAG_RULE));
    }

    /** A boolean or a number as JSON writes it. */
    private static Optional<String> literal(Value value) {
        if (!(value.node() instanceof Scalar scalar)) {
            return Optional.empty();
        }
        return switch (scalar.kind()) {
            case BOOLEAN -> TypedReader.truth(scalar.text()).map(Object::toString);
            case INTEGER ->
                Yaml11Integer.parse(scalar.text()).map(Object::toString).filter(scalar.text()::equals);
            case DECIMAL -> Optional.of(scalar.text()).filter(DECIMAL.asMatchPredicate());
            case STRING, NULL, TIMESTAMP, ENCRYPTED -> Optional.empty();
        };
    }

    private static Optional<String> written(Value value) {
        return literal(value).or(value::text);
    }

    private static boolean isSet(Identity member, String name) {
        return tag(member, name)
                .flatMap(TagReader::written)
                .flatMap(TypedReader::truth)
                .orElse(false);
    }

    private Optional<Boolean> flag(Identity member, String name) {
        return tag(member, name).flatMap(reader::bool);
    }

    private static Optional<Value> tag(Identity member, String name) {
        return member.host()
                .get("patroni_tags")
                .flatMap(tags -> tags.node() instanceof Mapping mapping
                        ? Optional.ofNullable(mapping.entries().get(name)).map(node -> tags.field(name, node))
                        : Optional.empty());
    }

    /** On a primary it makes a standby cluster ({@link UpstreamReader}). */
    private Optional<InstanceId> upstream(Identity member, List<Identity> members) {
        return upstreamOf(member)
                .filter(_ -> member.role()
                        .filter(role -> role == DeclaredRole.PRIMARY)
                        .isEmpty())
                .flatMap(value -> Identity.address(value, reader, UpstreamReader.RULE)
                        .flatMap(address -> at(address, members).or(() -> reader.refuse(value, UpstreamReader.RULE)))
                        .flatMap(name -> cascadeUpstream(value, member, name, members)));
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

    private Optional<InstanceId> cascadeUpstream(
            Value value, Identity member, InstanceId name, List<Identity> members) {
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

    /** The upstream that a member names. An invalid name is reported when that member is read. */
    private Optional<InstanceId> named(Identity member, List<Identity> members) {
        var byName = tag(member, "replicatefrom").flatMap(TagReader::written);
        if (byName.isPresent()) {
            return memberNamed(byName.get(), members);
        }
        var byAddress = member.host().get("pg_upstream").flatMap(Value::text).flatMap(reader.addresses()::find);
        return members.stream()
                .filter(other -> other.address().equals(byAddress) && byAddress.isPresent())
                .flatMap(other -> other.id().stream())
                .findFirst();
    }
}
