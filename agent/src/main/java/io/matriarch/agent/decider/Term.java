package io.matriarch.agent.decider;

import io.matriarch.core.cluster.AgentReactions;
import io.matriarch.core.failover.Assessment.Need;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.decider.DeciderProtocol;
import io.matriarch.etcd.decider.DeciderView;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.MemberReport;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The time in which this agent holds the decider key. It turns what etcd shows into observations, asks the policy, and
 * stores each decision before it sends any assignment. The state is always the one read from etcd, so a write whose
 * outcome is unknown needs no special care.
 */
final class Term {

    /** Every report leads to the next step: without a pause, request and report would chase each other. */
    private static final Duration ASK_AGAIN_AFTER = Duration.ofMillis(200);

    private record Heard(long revision, long process, long atNanos) {}

    private record Unconfirmed(int entries, List<ClusterEvent> events) {}

    private final DeciderHost host;
    private final InstanceId self;
    private final long leaseId;
    private final EtcdCaller.Watch watch;
    private final Map<InstanceId, Heard> heard = new TreeMap<>();

    /** By how much the last decider's clock was ahead of this one. */
    private Duration offset = Duration.ZERO;

    private Optional<Observations> observed = Optional.empty();
    private Optional<Unconfirmed> unconfirmed = Optional.empty();
    private long renewedAt;
    private long busyAt;
    private long askedAt;
    private int entries;
    private boolean renewing;

    Term(DeciderHost host, InstanceId self, long leaseId, long grantedAt, EtcdCaller.Watch watch) {
        this.host = host;
        this.self = self;
        this.leaseId = leaseId;
        this.watch = watch;
        renewedAt = grantedAt;
        busyAt = grantedAt;
        askedAt = grantedAt;
    }

    long leaseId() {
        return leaseId;
    }

    /** Whether nothing was decided, and no member has needed a decider, for as long as a leader lease lasts. */
    boolean isSettled(DeciderView view) {
        var now = host.ticker().nanos();
        var isNeeded = view.members().entrySet().stream()
                .filter(member -> observed.filter(
                                known -> known.node(member.getKey()).isAttached())
                        .isPresent())
                .flatMap(member -> member.getValue().report().content().stream())
                .anyMatch(MemberReport::needsDecider);
        if (isNeeded || view.entries() != entries) {
            entries = view.entries();
            busyAt = now;
        }
        return now - busyAt
                > Timings.of(view.state().orElseThrow().settings())
                        .lease()
                        .ttl()
                        .toNanos();
    }

    /**
     * The write that follows from {@code view}; empty if there is none.
     *
     * @param sentAt when the read of {@code view} was sent
     */
    Optional<EtcdStep<Optional<DeciderView>>> next(DeciderProtocol protocol, DeciderView view, long sentAt) {
        var state = view.state().orElseThrow();
        var timings = Timings.of(state.settings());
        watch.keepOpen();
        renew(protocol, timings.deciderTtl());
        unconfirmed.filter(last -> view.entries() > last.entries()).ifPresent(last -> host.decided(last.events()));
        unconfirmed = Optional.empty();
        var local = host.clock().instant();
        if (observed.isEmpty() && local.isBefore(state.lastStepAt())) {
            offset = Duration.between(local, state.lastStepAt());
        }
        var now = local.plus(offset);
        var known = observe(observed.orElseGet(() -> Observations.none(now)), state, view, sentAt, now);
        observed = Optional.of(known);
        var reaction = AgentReactions.react(state, known, now, host.ids());
        if (!reaction.events().isEmpty()) {
            unconfirmed = Optional.of(new Unconfirmed(view.entries(), reaction.events()));
            return Optional.of(protocol.append(view, self, reaction.events(), now));
        }
        var before = view.orders()
                .content()
                .filter(_ -> isOfThisTerm(view, view.orders().revision()))
                .orElse(AgentOrders.NONE);
        var orders = AgentReactions.orders(
                state, known, before, reaction.needs().contains(Need.FRESH_REPORTS) && mayAskAgain(state), now);
        return orders.equals(before) ? Optional.empty() : Optional.of(protocol.order(view, orders));
    }

    /** While a failover is refused or deferred for long, the reports that come anyway are enough. */
    private boolean mayAskAgain(ClusterState state) {
        var now = host.ticker().nanos();
        var isStuck = state.standstill()
                .filter(why -> !why.code().equals(FailoverPolicy.ASKING))
                .isPresent();
        if (isStuck || now - askedAt < ASK_AGAIN_AFTER.toNanos()) {
            return false;
        }
        askedAt = now;
        return true;
    }

    private Observations observe(Observations before, ClusterState state, DeciderView view, long sentAt, Instant now) {
        var known = before.keySeen(view.leader(), now);
        // A report is due well within the silence, and takes a write to etcd more than over SSH.
        var timeout = Timings.of(state.settings()).silence().multipliedBy(3).dividedBy(2);
        for (var member : view.members().entrySet()) {
            var id = member.getKey();
            var value = member.getValue().report();
            var last = heard.get(id);
            if (value.content().isPresent()
                    && isOfThisTerm(view, value.revision())
                    && (last == null || last.revision() != value.revision())) {
                var report = value.content().get();
                if (last == null
                        || last.process() != report.process()
                        || !known.node(id).isAttached()) {
                    known = known.with(id, node -> node.attached(now));
                }
                heard.put(
                        id,
                        new Heard(
                                value.revision(),
                                report.process(),
                                host.ticker().nanos()));
                host.reportRead(report.report());
                known = AgentReactions.reported(state, known, report.report(), now);
                if (last == null && report.walUnchangedFor().isPresent()) {
                    var since = now.minus(report.walUnchangedFor().get());
                    known = known.with(id, node -> node.withWalUnchangedSince(since));
                }
            } else if (last != null
                    && sentAt - last.atNanos() > timeout.toNanos()
                    && known.node(id).isAttached()) {
                known = known.with(
                        id,
                        node -> node.detached(now, false, "no report in etcd for %d ms".formatted(timeout.toMillis())));
            }
        }
        return known;
    }

    private static boolean isOfThisTerm(DeciderView view, long revision) {
        return revision > view.holder().orElseThrow().modRevision();
    }

    private void renew(DeciderProtocol protocol, Duration ttl) {
        var now = host.ticker().nanos();
        if (!renewing && now - renewedAt >= ttl.toNanos() / 4) {
            renewing = true;
            host.etcd()
                    .call(
                            protocol.renew(leaseId),
                            DeciderLoop.TIMEOUT,
                            outcome -> host.execute(() -> {
                                renewing = false;
                                outcome.ifPresent(_ -> renewedAt = now);
                            }));
        }
    }

    void end() {
        watch.close();
        host.etcd().call(DeciderProtocol.release(leaseId), DeciderLoop.TIMEOUT, _ -> {});
    }
}
