package io.matriarch.orchestrator.explain;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.Units;
import io.matriarch.protocol.spec.ZonePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings and tags that a what-if replaces.
 *
 * @param words as they were given
 */
public record Overrides(
        List<String> words,
        Optional<Duration> rto,
        Optional<Long> rpoBytes,
        List<Tag> tags,
        ZoneOverrides zones,
        Optional<Duration> failoverDelay) {

    private static final Pattern TAG = Pattern.compile("(.+?)\\.(?:tags\\.)?(nofailover|nosync|failover_priority)");
    private static final int HIGHEST_PRIORITY = 1_000;
    private static final Duration LONGEST_RTO = Duration.ofHours(1);

    /** @param value of a boolean tag, 1 or 0 */
    record Tag(InstanceId instance, String name, int value) {

        InstanceSpec on(InstanceSpec spec) {
            var old = spec.patroni();
            var isPriority = name.equals("failover_priority");
            var changed = old.with()
                    .nofailover(
                            isPriority
                                    ? value == 0 || old.nofailover()
                                    : name.equals("nofailover") ? value == 1 : old.nofailover())
                    .nosync(name.equals("nosync") ? value == 1 : old.nosync())
                    .priority(isPriority ? Optional.of(value) : old.priority())
                    .build();
            var tags = spec.tags().orElse(InstanceTags.NONE);
            return new InstanceSpec(spec.id(), spec.address(), spec.role())
                    .withTags(Optional.of(new InstanceTags(
                            tags.offlineQuery(), tags.weight(), Optional.of(changed), tags.delay(), tags.zone())));
        }
    }

    /**
     * Reads {@code pg_rpo=64KB,pg-test-2.nofailover=true}.
     *
     * @throws IllegalArgumentException with the rule that an assignment breaks
     */
    public static Overrides parse(ClusterName cluster, String text) {
        var words = Stream.of(text.split(",", -1)).map(String::strip).toList();
        var rto = Optional.<Duration>empty();
        var delay = Optional.<Duration>empty();
        var rpo = Optional.<Long>empty();
        var tags = new ArrayList<Tag>();
        var zones = ZoneOverrides.NONE;
        for (var word : words) {
            var parts = word.split("=", 2);
            var value = parts.length == 2 ? parts[1].strip() : "";
            var withZones = zones.with(cluster, parts[0].strip(), value);
            if (withZones.isPresent()) {
                zones = withZones.get();
                continue;
            }
            switch (parts[0].strip()) {
                case "pg_rpo" ->
                    rpo = Optional.of(Units.bytes(value)
                            .orElseThrow(() ->
                                    new IllegalArgumentException("pg_rpo must be a size, such as 65536 or 64KB")));
                case "pg_rto" -> rto = Optional.of(rto(value));
                case "pg_failover_delay" ->
                    delay = Optional.of(NamedSetting.FAILOVER_DELAY
                            .parser()
                            .apply(value)
                            .orElseThrow(() -> new IllegalArgumentException(NamedSetting.FAILOVER_DELAY.rule())));
                default -> tags.add(tag(cluster, parts[0].strip(), value));
            }
        }
        return new Overrides(words, rto, rpo, List.copyOf(tags), zones, delay);
    }

    private static Duration rto(String value) {
        return Units.duration(value.matches("\\d+") ? value + "s" : value)
                .filter(time -> time.toMillisPart() == 0
                        && time.compareTo(Timings.SHORTEST_RTO) >= 0
                        && time.compareTo(LONGEST_RTO) <= 0)
                .orElseThrow(() ->
                        new IllegalArgumentException("pg_rto must be whole seconds from %d to %d, such as 30 or 30s"
                                .formatted(Timings.SHORTEST_RTO.toSeconds(), LONGEST_RTO.toSeconds())));
    }

    private static Tag tag(ClusterName cluster, String key, String value) {
        var match = TAG.matcher(key);
        if (!match.matches() || !match.group(1).matches(Pattern.quote(cluster.value()) + "-[0-9]{1,4}")) {
            throw new IllegalArgumentException(
                    "expected pg_rpo=SIZE, pg_rto=SECONDS, pg_failover_delay=SECONDS, pg_preferred_zone=ZONE, INSTANCE.zone=ZONE, or a tag nofailover, nosync or failover_priority such as %s.nofailover=true"
                            .formatted(cluster.instance(2)));
        }
        var instance = InstanceId.parse(match.group(1));
        var name = match.group(2);
        if (name.equals("failover_priority")) {
            if (!value.matches("\\d{1,4}") || Integer.parseInt(value) > HIGHEST_PRIORITY) {
                throw new IllegalArgumentException(
                        "failover_priority must be an integer from 0 to " + HIGHEST_PRIORITY);
            }
            return new Tag(instance, name, Integer.parseInt(value));
        }
        if (!value.matches("true|false")) {
            throw new IllegalArgumentException(name + " must be true or false");
        }
        return new Tag(instance, name, value.equals("true") ? 1 : 0);
    }

    /** Why {@code inputs} cannot tell what would have happened; empty if they can. */
    Optional<String> obstacle(DecisionInputs inputs) {
        var isStandby = inputs.upstream().isPresent();
        var wasQuorum = inputs.rpoBytes() == 0;
        if (!isStandby && rpoBytes.filter(bytes -> (bytes == 0) != wasQuorum).isPresent()) {
            return Optional.of(
                    "the cluster ran in %s mode, and that pg_rpo means %s mode, in which the standbys would have had other WAL"
                            .formatted(wasQuorum ? "quorum" : "async", wasQuorum ? "async" : "quorum"));
        }
        for (var tag : tags) {
            var spec = inputs.instances().stream()
                    .map(InstanceState::spec)
                    .filter(one -> one.id().equals(tag.instance()))
                    .findFirst();
            if (spec.isEmpty()) {
                return Optional.of("%s did not belong to the cluster".formatted(tag.instance()));
            }
            if (wasQuorum
                    && !isStandby
                    && tag.on(spec.get()).mayBeSynchronous() != spec.get().mayBeSynchronous()) {
                return Optional.of("with nosync changed, other standbys would have acknowledged the commits");
            }
        }
        return failoverDelay
                .or(inputs::failoverDelay)
                .flatMap(delay -> FailoverDelay.objection(delay, rto.orElse(inputs.rto())))
                .or(() -> zones.obstacle(inputs));
    }

    DecisionInputs on(DecisionInputs inputs) {
        return inputs.with()
                .rto(rto.orElse(inputs.rto()))
                .rpoBytes(rpoBytes.orElse(inputs.rpoBytes()))
                .instances(inputs.instances().stream().map(this::tagged).toList())
                .zones(Optional.of(zones.on(inputs.zones().orElse(ZonePolicy.NONE))))
                .failoverDelay(failoverDelay.or(inputs::failoverDelay))
                .build();
    }

    private InstanceState tagged(InstanceState instance) {
        var spec = zones.on(instance.spec());
        for (var tag : tags) {
            spec = tag.instance().equals(spec.id()) ? tag.on(spec) : spec;
        }
        return new InstanceState(spec, instance.membership(), instance.since(), instance.ailment(), instance.task())
                .with(instance.hostOrNone());
    }
}
