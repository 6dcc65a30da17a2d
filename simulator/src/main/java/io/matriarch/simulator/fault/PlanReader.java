package io.matriarch.simulator.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.core.text.SpellingSuggestion;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.CrossZoneSync;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Parses a JSON tree into a plan, and collects all errors. */
final class PlanReader {

    private static final List<String> FIELDS = List.of(
            "name",
            "why",
            "profile",
            "seed",
            "settings",
            "nodes",
            "offline",
            "zones",
            "cross_zone_sync",
            "sync_strict",
            "sync_node_count",
            "sync_preferred",
            "failover_delay",
            "standby_cluster",
            "while_building",
            "faults");
    private static final List<String> OF_THE_WORKLOAD = List.of("write_rate", "local_client", "heavy_tails");
    private static final List<String> SETTINGS = Stream.concat(Stream.of("pg_rto", "pg_rpo"), OF_THE_WORKLOAD.stream())
            .toList();
    private static final List<String> OF_EVERY_FAULT = List.of("at", "upon", "after", "lasts", "fault");
    private static final List<String> MOMENTS =
            Arrays.stream(Moment.values()).map(Moment::word).toList();
    private static final List<String> TARGETS =
            Arrays.stream(Target.values()).map(PlanReader::word).toList();

    private final String file;
    private final List<PlanError> errors;

    /** Adds the errors that it finds to {@code errors}. */
    PlanReader(String file, List<PlanError> errors) {
        this.file = file;
        this.errors = errors;
    }

    /** Empty if there is any error. */
    Optional<StoredPlan> read(JsonNode root) {
        if (!root.isObject()) {
            return refuse("", root, "expected an object with nodes and faults");
        }
        refuseUnknown("", root, FIELDS);
        var settings = root.path("settings");
        if (!settings.isMissingNode() && !settings.isObject()) {
            refuse("settings", settings, "expected an object with any of " + String.join(", ", SETTINGS));
        }
        refuseUnknown("settings.", settings, SETTINGS);
        var nodes = nodes(root.path("nodes"));
        var offline = offline(root.path("offline"), nodes - FaultPlan.LEAST_NODES);
        var faults = faults(root.path("faults"));
        var standbyCluster = standbyCluster(root, faults);
        var stored = new StoredPlan(
                text(root, "name"),
                text(root, "why"),
                text(root, "profile").filter(this::isProfile),
                whole("seed", root.path("seed"), Long.MIN_VALUE),
                duration("settings.pg_rto", settings.path("pg_rto")).filter(this::isRto),
                whole("settings.pg_rpo", settings.path("pg_rpo"), 0),
                new FaultPlan(
                        nodes,
                        offline,
                        standbyCluster,
                        flag("while_building", root.path("while_building")),
                        faults,
                        zones(root),
                        sync(root)),
                workload(settings));
        if (stored.plan().hasTwoSites()
                && (standbyCluster
                        || !faults.stream()
                                .allMatch(planned ->
                                        planned.fault() instanceof Fault.Command(var name) && name.needsTwoSites()))) {
            errors.add(new PlanError(
                    file,
                    "faults",
                    "a site- command",
                    "goes with no other fault and no standby_cluster; the seed draws the faults of two sites"));
        }
        if (stored.plan().hasCarelessOperator()
                && (standbyCluster
                        || faults.stream().anyMatch(planned -> planned.upon().isPresent()))) {
            errors.add(new PlanError(
                    file, "faults", "a command of the profile operator", "goes with no upon and no standby_cluster"));
        }
        return errors.isEmpty() ? Optional.of(stored) : Optional.empty();
    }

    private Optional<Workload> workload(JsonNode settings) {
        if (OF_THE_WORKLOAD.stream().noneMatch(settings::has)) {
            return Optional.empty();
        }
        var rate = whole("settings.write_rate", settings.path("write_rate"), 0).orElse(0);
        var localClient = flag("settings.local_client", settings.path("local_client"));
        var heavyTails = flag("settings.heavy_tails", settings.path("heavy_tails"));
        return rate > Workload.MOST_BYTES_PER_SECOND
                ? refuse("settings.write_rate", settings.path("write_rate"), Workload.RATE_RULE)
                : Optional.of(new Workload(rate, localClient, heavyTails));
    }

    /** Whether the plan declares a standby cluster, or has a fault that needs one. */
    private boolean standbyCluster(JsonNode root, List<PlannedFault> faults) {
        var declared = flag("standby_cluster", root.path("standby_cluster"));
        var needing = faults.stream()
                .map(PlannedFault::fault)
                .filter(fault -> !declared && fault.needsUpstream())
                .findFirst();
        needing.ifPresent(fault -> errors.add(new PlanError(
                file, "standby_cluster", "false", "must be true, because %s requires it".formatted(fault.word()))));
        return declared || needing.isPresent();
    }

    private int nodes(JsonNode node) {
        var rule = "expected the number of instances, from %d to %d"
                .formatted(FaultPlan.LEAST_NODES, FaultPlan.MOST_NODES);
        if (node.isInt() && node.intValue() >= FaultPlan.LEAST_NODES && node.intValue() <= FaultPlan.MOST_NODES) {
            return node.intValue();
        }
        refuse("nodes", node, rule);
        return FaultPlan.LEAST_NODES;
    }

    private int offline(JsonNode node, int most) {
        if (node.isMissingNode() || (node.isInt() && node.intValue() >= 0 && node.intValue() <= most)) {
            return node.asInt();
        }
        refuse(
                "offline",
                node,
                "expected the number of offline instances, from 0 to %d; two instances must remain eligible for promotion"
                        .formatted(most));
        return 0;
    }

    private SyncLayout sync(JsonNode root) {
        var strict = !root.has("sync_strict") || flag("sync_strict", root.path("sync_strict"));
        return new SyncLayout(
                new SyncPolicy(strict, instances(root, "sync_node_count")),
                instances(root, "sync_preferred").orElse(0),
                failoverDelay(root.path("failover_delay")).orElse(Duration.ZERO));
    }

    private Optional<Duration> failoverDelay(JsonNode node) {
        return duration("failover_delay", node)
                .flatMap(delay -> delay.toNanosPart() == 0
                        ? Optional.of(delay)
                        : refuse("failover_delay", node, "expected whole seconds, such as 3s"));
    }

    private Optional<Integer> instances(JsonNode root, String field) {
        var node = root.path(field);
        if (node.isMissingNode()) {
            return Optional.empty();
        }
        return node.isInt() && node.intValue() >= 1 && node.intValue() <= FaultPlan.MOST_NODES
                ? Optional.of(node.intValue())
                : refuse(field, node, "expected a number of instances, from 1 to " + FaultPlan.MOST_NODES);
    }

    private ZoneLayout zones(JsonNode root) {
        var count = root.path("zones");
        var word = root.path("cross_zone_sync");
        if (count.isMissingNode() && word.isMissingNode()) {
            return ZoneLayout.NONE;
        }
        var sync = CrossZoneSync.of(word.asText("off"))
                .or(() -> refuse("cross_zone_sync", word, "expected " + CrossZoneSync.RULE));
        if (count.isInt() && count.intValue() >= ZoneLayout.LEAST && count.intValue() <= FaultPlan.MOST_NODES) {
            return new ZoneLayout(count.intValue(), sync.orElse(CrossZoneSync.OFF));
        }
        refuse(
                "zones",
                count,
                "expected the number of zones, from %d to %d".formatted(ZoneLayout.LEAST, FaultPlan.MOST_NODES));
        return ZoneLayout.NONE;
    }

    private boolean flag(String path, JsonNode node) {
        if (!node.isMissingNode() && !node.isBoolean()) {
            refuse(path, node, "expected true or false");
        }
        return node.asBoolean();
    }

    private boolean isProfile(String name) {
        try {
            Profile.named(name);
            return true;
        } catch (IllegalArgumentException unknown) {
            errors.add(new PlanError(file, "profile", name, String.valueOf(unknown.getMessage())));
            return false;
        }
    }

    private boolean isRto(Duration rto) {
        if (!rto.isPositive()) {
            errors.add(new PlanError(file, "settings.pg_rto", Seconds.write(rto), "must be greater than 0"));
        }
        return rto.isPositive();
    }

    private List<PlannedFault> faults(JsonNode array) {
        if (!array.isArray()) {
            refuse("faults", array, "expected a list of faults, which may be empty");
            return List.of();
        }
        var faults = new ArrayList<PlannedFault>();
        for (var index = 0; index < array.size(); index++) {
            fault("faults[%d]".formatted(index), array.get(index)).ifPresent(faults::add);
        }
        return List.copyOf(faults);
    }

    private Optional<PlannedFault> fault(String path, JsonNode node) {
        if (!node.isObject()) {
            return refuse(path, node, "expected an object with at, fault and the fault's parameters");
        }
        var kind = kind(path + ".fault", node.path("fault"));
        if (kind.isEmpty()) {
            return Optional.empty();
        }
        var parts = FaultParts.of(kind.get());
        refuseUnknown(
                path + ".",
                node,
                Stream.concat(OF_EVERY_FAULT.stream(), parts.stream().map(FaultParts.Part::name))
                        .toList());
        var at = within(path + ".at", node.path("at"));
        var lasts = lasts(path + ".lasts", node.path("lasts"), kind.get());
        var cue = cue(path, node);
        var fault = build(path, node, kind.get(), parts);
        return at.isPresent() && lasts.isPresent()
                ? fault.map(built -> new PlannedFault(at.get(), lasts.get(), built, cue))
                : Optional.empty();
    }

    private Optional<FaultTrigger> cue(String path, JsonNode node) {
        if (node.path("upon").isMissingNode()) {
            return node.path("after").isMissingNode()
                    ? Optional.empty()
                    : refuse(path + ".after", node.path("after"), "after requires upon");
        }
        var moment = Moment.of(node.path("upon").asText());
        if (moment.isEmpty()) {
            return refuse(
                    path + ".upon", node.path("upon"), "expected one of the triggers " + String.join(", ", MOMENTS));
        }
        return within(path + ".after", node.path("after")).map(after -> new FaultTrigger(moment.get(), after));
    }

    private Optional<FaultKind> kind(String path, JsonNode node) {
        var kind = FaultKind.of(node.asText());
        if (kind.isEmpty()) {
            var words = Arrays.stream(FaultKind.values()).map(FaultKind::word).toList();
            refuse(path, node, "unknown fault" + SpellingSuggestion.question(node.asText(), words));
        }
        return kind;
    }

    private Optional<Duration> lasts(String path, JsonNode node, FaultKind kind) {
        if (kind.lasts()) {
            return within(path, node);
        }
        return node.isMissingNode()
                ? Optional.of(Duration.ZERO)
                : refuse(path, node, "must be omitted: %s is instantaneous".formatted(kind.word()));
    }

    private Optional<Duration> within(String path, JsonNode node) {
        if (node.isMissingNode()) {
            return refuse(path, node, Seconds.RULE);
        }
        var duration = duration(path, node);
        if (duration.filter(d -> d.isNegative() || d.compareTo(PlannedFault.LATEST) > 0)
                .isPresent()) {
            return refuse(path, node, "must be from 0s to " + Seconds.write(PlannedFault.LATEST));
        }
        return duration;
    }

    private Optional<Fault> build(String path, JsonNode node, FaultKind kind, List<FaultParts.Part> parts) {
        var values = new ArrayList<>();
        for (var part : parts) {
            value(path + "." + part.name(), node.path(part.name()), part.type()).ifPresent(values::add);
        }
        if (values.size() < parts.size()) {
            return Optional.empty();
        }
        try {
            return Optional.of(FaultParts.build(kind, values));
        } catch (IllegalArgumentException outOfRange) {
            errors.add(new PlanError(file, path, kind.word(), String.valueOf(outOfRange.getMessage())));
            return Optional.empty();
        }
    }

    private Optional<Object> value(String path, JsonNode node, Class<?> type) {
        if (type == Target.class) {
            return TARGETS.contains(node.asText())
                    ? Optional.of(Target.valueOf(node.asText().toUpperCase(Locale.ROOT)))
                    : refuse(path, node, "expected one of the targets " + String.join(", ", TARGETS));
        }
        if (type == OperatorCommand.class) {
            var words = Arrays.stream(OperatorCommand.values())
                    .map(OperatorCommand::word)
                    .toList();
            return words.contains(node.asText())
                    ? Optional.of(OperatorCommand.valueOf(
                            node.asText().toUpperCase(Locale.ROOT).replace('-', '_')))
                    : refuse(path, node, "expected one of the commands " + String.join(", ", words));
        }
        if (type == boolean.class) {
            return node.isBoolean() ? Optional.of(node.booleanValue()) : refuse(path, node, "expected true or false");
        }
        return node.isNumber() ? Optional.of(node.doubleValue()) : refuse(path, node, "expected a number");
    }

    private Optional<String> text(JsonNode root, String field) {
        var node = root.path(field);
        if (node.isMissingNode()) {
            return Optional.empty();
        }
        return node.isTextual() ? Optional.of(node.textValue()) : refuse(field, node, "expected a string");
    }

    private OptionalLong whole(String path, JsonNode node, long least) {
        if (node.isMissingNode()) {
            return OptionalLong.empty();
        }
        if (node.isIntegralNumber() && node.canConvertToLong() && node.longValue() >= least) {
            return OptionalLong.of(node.longValue());
        }
        refuse(path, node, least == 0 ? "expected an integer, 0 or more" : "expected an integer");
        return OptionalLong.empty();
    }

    private Optional<Duration> duration(String path, JsonNode node) {
        if (node.isMissingNode()) {
            return Optional.empty();
        }
        var duration = node.isTextual() ? Seconds.read(node.textValue()) : Optional.<Duration>empty();
        return duration.isPresent() ? duration : refuse(path, node, Seconds.RULE);
    }

    private void refuseUnknown(String prefix, JsonNode object, Collection<String> known) {
        object.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                refuse(prefix + name, object.path(name), "unknown field" + SpellingSuggestion.question(name, known));
            }
        });
    }

    private <T> Optional<T> refuse(String path, JsonNode node, String rule) {
        errors.add(new PlanError(file, path, node.isMissingNode() ? "" : shown(node), rule));
        return Optional.empty();
    }

    private static String shown(JsonNode node) {
        var text = node.isValueNode() ? node.asText() : node.toString();
        return text.length() <= 80 ? text : text.substring(0, 77) + "...";
    }

    private static String word(Target target) {
        return target.name().toLowerCase(Locale.ROOT);
    }
}
