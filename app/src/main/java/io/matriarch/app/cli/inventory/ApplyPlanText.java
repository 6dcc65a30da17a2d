package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.defaults.ClusterDefaults;
import io.matriarch.orchestrator.wire.ApplyBody;
import io.matriarch.orchestrator.wire.ApplyBody.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The plan of an {@code apply} as text: changes, what stays, and unused keys. */
final class ApplyPlanText {

    private static final int MOST_KEYS = 12;
    private static final int MOST_SENTENCES = 20;

    private ApplyPlanText() {}

    static List<String> lines(ApplyBody body) {
        var lines = new ArrayList<String>();
        lines.add("plan for %s:".formatted(body.file()));
        if (body.clusters().isEmpty()) {
            lines.add("  the file declares no PostgreSQL cluster");
        }
        body.steps().forEach(step -> lines.add((step.changes() ? "  + " : "  = ") + step.sentence()));
        body.clusters()
                .forEach(cluster ->
                        cluster.durability().ifPresent(durability -> lines.add(line(cluster.name(), durability))));
        body.notices().stream()
                .filter(notice -> notice.suggestion().isPresent())
                .limit(MOST_SENTENCES)
                .forEach(notice -> lines.add("  warning: line %d: %s is unknown and has no effect; did you mean %s?"
                        .formatted(
                                notice.line(),
                                key(notice.path()),
                                notice.suggestion().orElseThrow())));
        condense(body.notices(), "unknown", "unknown keys, ignored", lines);
        var others = new ArrayList<>(body.notices());
        for (var notice : body.notices()) {
            if (notice.kind().equals("not-acted-on-yet") && ClusterDefaults.changesBehaviour(key(notice.path()))) {
                lines.add("  warning: line %d: %s".formatted(notice.line(), notice.sentence()));
                others.remove(notice);
            }
        }
        condense(others, "not-acted-on-yet", "keys not supported in this version, ignored", lines);
        condense(body.notices(), "of-another-module", "keys of other modules, ignored", lines);
        var adjusted = body.notices().stream()
                .filter(notice -> notice.kind().equals("adjusted"))
                .map(notice -> "  note: %s%s"
                        .formatted(notice.line() == 0 ? "" : "line %d: ".formatted(notice.line()), notice.sentence()))
                .toList();
        lines.addAll(adjusted.subList(0, Math.min(MOST_SENTENCES, adjusted.size())));
        lines.addAll(DestroysText.lines(body.destroys()));
        return lines;
    }

    private static String line(String cluster, ApplyBody.Durability durability) {
        return "  durability of %s: %s; %s"
                .formatted(
                        cluster,
                        durability.mode(),
                        durability.rpoBytes() == 0 ? quorum(durability) : async(durability));
    }

    private static String quorum(ApplyBody.Durability durability) {
        return "a failover loses no acknowledged write (pg_rpo 0), unless an operator forces it, or the client canceled the commit or lowered synchronous_commit; while no standby keeps up, "
                + (durability.strict().orElse(true)
                        ? "commits wait"
                        : "the primary commits alone and is not replaced automatically");
    }

    private static String async(ApplyBody.Durability durability) {
        return "a failover may lose acknowledged writes (pg_rpo %s)".formatted(Amounts.bytes(durability.rpoBytes()))
                + durability
                        .cutOffSeconds()
                        .map(
                                ": those of up to %d s if the primary is cut off, and older ones if its standbys lag"
                                        ::formatted)
                        .orElse("");
    }

    private static void condense(List<Notice> notices, String kind, String words, List<String> into) {
        var keys = notices.stream()
                .filter(notice -> notice.kind().equals(kind))
                .map(notice -> key(notice.path()))
                .distinct()
                .toList();
        if (!keys.isEmpty()) {
            var shown = keys.stream().limit(MOST_KEYS).collect(Collectors.joining(", "));
            var rest = keys.size() > MOST_KEYS ? " and %d more".formatted(keys.size() - MOST_KEYS) : "";
            into.add("  note: %s: %s%s".formatted(words, shown, rest));
        }
    }

    /** Paths hold addresses, whose dots separate nothing, so only what follows the last one is the key. */
    private static String key(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
