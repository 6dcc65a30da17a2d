package io.matriarch.core.plan;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.Destruction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A {@link Plan} while it is written, with the state that the command leads to. */
final class PlanDraft {

    final DecisionContext before;
    private final List<ClusterEvent> events;
    private final List<String> steps = new ArrayList<>();
    private final List<String> clients = new ArrayList<>();
    private final List<Destruction> destroys = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<Harm> harms = new ArrayList<>();
    private final ClusterState after;
    private final SortedSet<InstanceId> running = new TreeSet<>();
    private final SortedSet<InstanceId> restarted = new TreeSet<>();
    private final SortedSet<InstanceId> removed = new TreeSet<>();
    private final Optional<InstanceId> primary;
    private Optional<InstanceId> promoted = Optional.empty();
    private List<String> protection = List.of();

    PlanDraft(DecisionContext before, List<ClusterEvent> events) {
        this.before = before;
        this.events = events;
        after = events.stream().reduce(before.state(), ClusterState::evolve, (_, last) -> last);
        primary = after.leader()
                .map(Leadership::instance)
                .or(() -> after.instances().values().stream()
                        .filter(member -> member.spec().role() == DeclaredRole.PRIMARY)
                        .map(InstanceState::id)
                        .findFirst());
        running.addAll(runningBefore());
        events(InstanceAdded.class)
                .forEach(added -> running.add(added.instance().id()));
    }

    <T> Stream<T> events(Class<T> type) {
        return events.stream().filter(type::isInstance).map(type::cast);
    }

    /** Adds the plan of a scheduled command. That waits for running operations, and will meet other transactions. */
    void include(Plan later) {
        steps.addAll(later.steps());
        clients.addAll(later.clients());
        later.harms().stream()
                .filter(harm -> harm.kind() != Harm.Kind.ENDS_TRANSACTIONS && harm.kind() != Harm.Kind.ENDS_OPERATION)
                .forEach(harms::add);
        protection = later.protection();
    }

    ClusterState state() {
        return before.state();
    }

    /** The state once the command's own events are recorded. */
    ClusterState after() {
        return after;
    }

    void step(String format, Object... values) {
        steps.add(format.formatted(values));
    }

    void clients(String format, Object... values) {
        clients.add(format.formatted(values));
    }

    void warn(String sentence) {
        warnings.add(sentence);
    }

    void harm(Harm.Kind kind, Object subject, String sentence) {
        harms.add(new Harm(kind, subject.toString(), sentence));
    }

    void destroy(Destruction.Kind kind, String format, Object... values) {
        destroy(new Destruction(kind, format.formatted(values)));
    }

    void destroy(Destruction destruction) {
        destroys.add(destruction);
        Harm.of(destruction).ifPresent(harms::add);
    }

    /** @param choice what decides how many commits are lost, such as the candidate; another one needs new consent */
    void loseCommits(Object choice, String which) {
        var lost = new Destruction(Destruction.Kind.WAL, which);
        destroys.add(lost);
        harms.add(Harm.destroying("commits " + choice, lost));
    }

    void runsAfterwards(InstanceId id) {
        running.add(id);
    }

    void stopsForGood(InstanceId id) {
        running.remove(id);
    }

    void promote(InstanceId id) {
        promoted = Optional.of(id);
    }

    /** The primary of the new epoch that the command leads to, which can be the present one. */
    Optional<InstanceId> promoted() {
        return promoted;
    }

    boolean replacesPrimary() {
        return promoted.filter(id -> !state().isLedBy(id)).isPresent();
    }

    void restart(InstanceId id) {
        restarted.add(id);
    }

    boolean restarts(InstanceId id) {
        return restarted.contains(id);
    }

    void remove(InstanceId id) {
        removed.add(id);
        stopsForGood(id);
    }

    boolean removes(InstanceId id) {
        return removed.contains(id);
    }

    /** Replaces the protection that would follow from the members that run afterwards. */
    void protection(String sentence) {
        protection = List.of(sentence);
    }

    private List<InstanceId> runningBefore() {
        return before.members(id -> before.state().isLedBy(id) || NeededStandbys.runs(before, id));
    }

    private static Protection protectionOf(ClusterState state, InstanceId leader, Collection<InstanceId> members) {
        return new Protection(
                state,
                leader,
                members.stream()
                        .filter(id -> !id.equals(leader) && state.instance(id).isPresent())
                        .toList());
    }

    Plan plan(String command) {
        var next = promoted.or(() -> primary)
                .filter(_ -> protection.isEmpty())
                .map(leader -> protectionOf(after, leader, running));
        var left = next.map(it -> it.sentences(before.observed())).orElse(protection);
        var quorumChange = state().leader()
                .map(leader -> protectionOf(state(), leader.instance(), runningBefore()))
                .flatMap(present -> next.flatMap(it -> it.quorumChangeSince(present)));
        return new Plan(
                state().name(),
                command,
                List.copyOf(steps),
                clients.stream().distinct().toList(),
                List.copyOf(destroys),
                left,
                Stream.concat(warnings.stream(), quorumChange.stream())
                        .distinct()
                        .toList(),
                List.copyOf(harms));
    }
}
