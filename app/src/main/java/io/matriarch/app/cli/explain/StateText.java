package io.matriarch.app.cli.explain;

import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.StateBody;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A cluster's state as text. */
final class StateText {

    private StateText() {}

    static List<String> lines(StateBody body) {
        var state = body.state();
        var lines = new ArrayList<String>();
        lines.add("%s after event %d: %s%s, epoch %s"
                .formatted(
                        body.cluster(),
                        body.sequence(),
                        word(state.lifecycle()),
                        state.paused() ? ", automatic failover paused" : "",
                        state.epoch()));
        lines.add(leader(state));
        state.change().map(StateText::line).ifPresent(lines::add);
        state.suspicion().ifPresent(suspicion -> lines.add("primary suspected of failure since " + suspicion.since()));
        state.standstill()
                .ifPresent(standstill -> lines.add("failover blocked since %s (%s): %s"
                        .formatted(standstill.since(), standstill.code(), standstill.sentence())));
        state.removal().ifPresent(removal -> lines.add("removal in progress since %s".formatted(removal.startedAt())));
        state.system().ifPresent(system -> lines.add("system identifier " + system));
        var settings = state.settings();
        lines.add("rto %s, rpo %s, port %d, roles %d, databases %d"
                .formatted(
                        Amounts.seconds(settings.rto()),
                        Amounts.bytes(settings.rpoBytes()),
                        settings.port(),
                        settings.roles().size(),
                        settings.databases().size()));
        if (state.isQuorum()) {
            lines.add("synchronous standbys: " + state.standbys());
        }
        lines.addAll(instances(state));
        return lines;
    }

    private static String leader(ClusterState state) {
        return state.leader()
                .map(leader -> "primary %s since %s, epoch %s, timeline %s"
                        .formatted(leader.instance(), leader.since(), leader.epoch(), leader.timeline()))
                .orElse("no primary");
    }

    private static String line(LeadershipChange change) {
        var kind = switch (change) {
            case LeadershipChange.Bootstrap b -> "bootstrap of";
            case LeadershipChange.Revocation r -> "fencing of";
            case LeadershipChange.Failover f -> "failover to";
            case LeadershipChange.Switchover s -> "switchover to";
        };
        return "%s %s in progress since %s, epoch %s"
                .formatted(kind, change.subject(), change.startedAt(), change.epoch());
    }

    private static List<String> instances(ClusterState state) {
        var table = new Table("INSTANCE", "HOST", "DECLARED", "MEMBERSHIP", "SINCE", "TASK");
        for (var instance : state.instances().values()) {
            table.add(
                    instance.id().value(),
                    instance.spec().address().value(),
                    word(instance.spec().role()),
                    word(instance.membership()),
                    instance.since().toString(),
                    task(instance));
        }
        return table.lines();
    }

    private static String task(InstanceState instance) {
        return instance.task()
                .map(task -> "%s since %s".formatted(word(task.kind()), task.startedAt()))
                .orElse("-");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
