package io.matriarch.orchestrator.yaml;

import io.matriarch.orchestrator.yaml.YamlNode.Kind;
import io.matriarch.orchestrator.yaml.YamlNode.Mapping;
import io.matriarch.orchestrator.yaml.YamlNode.Scalar;
import io.matriarch.orchestrator.yaml.YamlNode.Sequence;
import io.matriarch.orchestrator.yaml.YamlReading.Flaw;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Builds a {@link YamlNode} tree from the parser's events for one text. It stops at the first event that exceeds a
 * limit.
 *
 * <p>An anchored part is shared by its aliases, but each alias counts as a copy, because a reader of the tree walks it
 * again.
 */
final class NodeConverter {

    private static final int MOST_ANCHORS = 50_000;
    private static final int LONGEST_PATH = 2_048;
    private static final int MOST_FLAWS = 100;

    private final Parser parser;
    private final Resolver resolver = new Resolver();

    /** Empty while the anchored part is being read. */
    private final Map<String, Optional<Anchored>> anchors = new LinkedHashMap<>();

    private final List<Flaw> flaws = new ArrayList<>();
    private final StringBuilder path = new StringBuilder();
    private ExpandedSize size = ExpandedSize.NONE;

    /**
     * A part of the tree.
     *
     * @param height how many levels lie below it
     * @param pathLength of the longest chain of keys below it, in characters
     */
    private record Converted(YamlNode node, int height, int pathLength) {}

    private record Anchored(Converted part, ExpandedSize size) {}

    /** Reading cannot go on; the last flaw says why. */
    private static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    NodeConverter(Parser parser) {
        this.parser = parser;
    }

    /** Reads the only document of the stream. */
    YamlReading read() {
        parser.getEvent();
        if (parser.getEvent().is(Event.ID.StreamEnd)) {
            return new YamlReading.Malformed(List.of(new Flaw("", 1, 1, "", "the file is empty")));
        }
        try {
            var root = visit(parser.getEvent(), 0).node();
            parser.getEvent();
            if (!parser.checkEvent(Event.ID.StreamEnd)) {
                flaw(parser.getEvent(), "", "not valid YAML: expected a single document, but found another document");
            }
            return flaws.isEmpty() ? new YamlReading.Document(root) : new YamlReading.Malformed(flaws);
        } catch (Stopped stopped) {
            return new YamlReading.Malformed(flaws);
        }
    }

    private Converted visit(Event event, int depth) {
        requireDepth(event, depth);
        if (event instanceof AliasEvent alias) {
            return expand(alias);
        }
        var anchor = ((NodeEvent) event).getAnchor();
        var before = size;
        if (anchor != null) {
            define(event, anchor);
        }
        var converted = switch (event) {
            case ScalarEvent scalar -> new Converted(scalar(scalar), 0, 0);
            case SequenceStartEvent start -> sequence(start, depth);
            case MappingStartEvent start -> mapping(start, depth);
            default -> throw new IllegalStateException("unexpected YAML event: " + event.getEventId());
        };
        requireDepth(event, converted.height());
        if (anchor != null) {
            // Unless a part inside it has taken the name: the later anchor wins.
            anchors.replace(anchor, Optional.empty(), Optional.of(new Anchored(converted, size.minus(before))));
        }
        return converted;
    }

    private void define(Event event, String anchor) {
        anchors.put(anchor, Optional.empty());
        if (anchors.size() > MOST_ANCHORS) {
            throw stop(event, "the file must not exceed %d anchors".formatted(MOST_ANCHORS));
        }
    }

    private Converted expand(AliasEvent alias) {
        if (!anchors.containsKey(alias.getAnchor())) {
            throw stop(alias, "not valid YAML: found undefined alias " + YamlReader.shortened(alias.getAnchor()));
        }
        var anchored = anchors.get(alias.getAnchor()).orElseThrow(() -> stop(alias, "recursive YAML alias"));
        count(alias, anchored.size());
        return anchored.part();
    }

    private Scalar scalar(ScalarEvent event) {
        count(event, new ExpandedSize(1, 0, event.getValue().length()));
        if (event.getValue().codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
            flaw(event, "", "a string must be valid Unicode, but an escape stands for half of a surrogate pair");
        }
        var tag = tag(event);
        return new Scalar(kind(event, tag), event.getValue(), line(event), tag.equals("!unsafe"));
    }

    private String tag(ScalarEvent event) {
        return explicit(event, event.getTag())
                .orElseGet(() -> resolver.resolve(
                                NodeId.scalar,
                                event.getValue(),
                                event.getImplicit().canOmitTagInPlainScalar())
                        .getValue());
    }

    /** Tags are counted because a {@code %TAG} directive expands like an alias. */
    private Optional<String> explicit(Event event, @Nullable String tag) {
        if (tag == null || tag.equals("!")) {
            return Optional.empty();
        }
        count(event, new ExpandedSize(0, 0, tag.length()));
        return Optional.of(tag);
    }

    private Kind kind(Event event, String tag) {
        return switch (tag) {
            case "tag:yaml.org,2002:str", "tag:yaml.org,2002:value", "tag:yaml.org,2002:merge", "!unsafe" ->
                Kind.STRING;
            case "tag:yaml.org,2002:int" -> Kind.INTEGER;
            case "tag:yaml.org,2002:float" -> Kind.DECIMAL;
            case "tag:yaml.org,2002:bool" -> Kind.BOOLEAN;
            case "tag:yaml.org,2002:null" -> Kind.NULL;
            case "tag:yaml.org,2002:timestamp" -> Kind.TIMESTAMP;
            case "!vault", "!vault-encrypted" -> Kind.ENCRYPTED;
            default -> {
                refuseTag(event, tag);
                yield Kind.STRING;
            }
        };
    }

    private void open(CollectionStartEvent start, Tag expected) {
        count(start, new ExpandedSize(1, 0, 0));
        explicit(start, start.getTag())
                .filter(tag -> !tag.equals(expected.getValue()))
                .ifPresent(tag -> refuseTag(start, tag));
    }

    private Converted sequence(SequenceStartEvent start, int depth) {
        open(start, Tag.SEQ);
        var items = new ArrayList<YamlNode>();
        var height = 0;
        var pathLength = 0;
        var outer = path.length();
        for (var event = parser.getEvent(); !event.is(Event.ID.SequenceEnd); event = parser.getEvent()) {
            path.append('[').append(items.size()).append(']');
            var item = visit(event, depth + 1);
            path.setLength(outer);
            items.add(item.node());
            height = Math.max(height, item.height() + 1);
            pathLength = Math.max(pathLength, item.pathLength());
        }
        return new Converted(new Sequence(items, line(start)), height, pathLength);
    }

    private Converted mapping(MappingStartEvent start, int depth) {
        open(start, Tag.MAP);
        var own = new LinkedHashMap<String, YamlNode>();
        var merged = new LinkedHashMap<String, YamlNode>();
        var height = 0;
        var pathLength = 0;
        var outer = path.length();
        for (var event = parser.getEvent(); !event.is(Event.ID.MappingEnd); event = parser.getEvent()) {
            var key = key(event, depth + 1);
            requirePath(event, outer + key.length());
            path.append(outer == 0 ? "" : ".").append(key);
            var first = parser.getEvent();
            var value = visit(first, depth + 1);
            var isMerge = event instanceof ScalarEvent scalar && tag(scalar).equals(Tag.MERGE.getValue());
            if (isMerge) {
                merge(first, value.node(), merged);
            } else if (own.put(key, value.node()) != null) {
                flaw(event, key, "duplicate key");
            }
            height = Math.max(height, value.height() + (isMerge ? 0 : 1));
            pathLength = Math.max(pathLength, value.pathLength() + key.length());
            requirePath(event, pathLength);
            path.setLength(outer);
        }
        merged.forEach(own::putIfAbsent);
        return new Converted(new Mapping(own, line(start)), height, pathLength);
    }

    private String key(Event event, int depth) {
        count(event, new ExpandedSize(0, 1, 0));
        if (event instanceof ScalarEvent scalar && scalar.getAnchor() == null) {
            count(event, new ExpandedSize(0, 0, scalar.getValue().length()));
            if (scalar.isPlain()) {
                UnicodeSpace.before(scalar.getValue()).ifPresent(problem -> flaw(scalar, "", problem));
            }
            return scalar.getValue();
        }
        if (visit(event, depth).node() instanceof Scalar scalar) {
            return scalar.text();
        }
        flaw(event, "", "a key must be a scalar, not a list or a mapping");
        return "?";
    }

    /** The first source of a key wins, as in PyYAML. */
    private void merge(Event event, YamlNode value, Map<String, YamlNode> into) {
        for (var source : value instanceof Sequence sequence ? sequence.items() : List.of(value)) {
            if (source instanceof Mapping mapping) {
                mapping.entries().forEach(into::putIfAbsent);
            } else {
                flaw(event, "", "the merge key << requires a mapping or a list of mappings");
            }
        }
    }

    private void count(Event event, ExpandedSize more) {
        size = size.plus(more);
        var limit = size.exceededLimit();
        if (limit.isPresent()) {
            throw stop(event, "the file must not exceed %s after expanding aliases".formatted(limit.get()));
        }
    }

    private void requireDepth(Event event, int depth) {
        if (depth > YamlReader.MAX_DEPTH) {
            throw stop(
                    event,
                    "Nesting Depth exceeded: the file must not exceed %d levels after expanding aliases"
                            .formatted(YamlReader.MAX_DEPTH));
        }
    }

    private void requirePath(Event event, int length) {
        if (length > LONGEST_PATH) {
            throw stop(
                    event,
                    "a key together with the keys above it must not exceed %d characters".formatted(LONGEST_PATH));
        }
    }

    private void refuseTag(Event event, String tag) {
        flaw(event, YamlReader.shortened(tag), "this YAML tag is not supported in an inventory");
    }

    private void flaw(Event event, String value, String problem) {
        if (flaws.size() < MOST_FLAWS) {
            flaws.add(at(event, value, problem));
        }
    }

    private Stopped stop(Event event, String problem) {
        flaws.add(at(event, "", problem));
        return new Stopped();
    }

    private Flaw at(Event event, String value, String problem) {
        return new Flaw(path.toString(), line(event), event.getStartMark().getColumn() + 1, value, problem);
    }

    private static int line(Event event) {
        return event.getStartMark().getLine() + 1;
    }
}
