package io.matriarch.agent.decider;

import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.etcd.decider.DeciderProtocol;
import io.matriarch.etcd.decider.DeciderView;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.MemberReport;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** This agent's channel to the agent that holds the decider key, which may be itself: reports go into etcd, assignments come out of it. */
final class MemberLink {

    /** An agent ignores an assignment that it cannot accept yet, so assignments are repeated. */
    private static final Duration REPEAT = Duration.ofSeconds(5);

    private final DeciderHost host;
    private final DeciderProtocol protocol;
    private final long process;

    /** The decider key, while an agent holds it and this one takes part. */
    private Optional<Stored> decider = Optional.empty();

    private Optional<AgentReport> unsent = Optional.empty();
    private List<ToAgent> delivered = List.of();
    private Optional<Lsn> endOfWal = Optional.empty();
    private long walChangedAt;
    private long deliveredAt;
    private long reportsRequested;
    private long reportRevision;
    private boolean needsDecider;
    private boolean sending;

    MemberLink(DeciderHost host, DeciderProtocol protocol, long process) {
        this.host = host;
        this.protocol = protocol;
        this.process = process;
        walChangedAt = host.ticker().nanos();
    }

    void seen(DeciderView view, OwnView own) {
        var state = view.state().filter(own::takesPartIn);
        var next = view.agent().filter(_ -> state.isPresent());
        if (!next.equals(decider)) {
            decider = next;
            delivered = List.of();
            reportsRequested = -1;
        }
        if (decider.isEmpty()) {
            return;
        }
        var self = own.config().instance();
        needsDecider = own.need(state.orElseThrow(), view).isPresent();
        if (!sending && view.members().containsKey(self)) {
            reportRevision = Math.max(
                    reportsRequested < 0 ? 0 : reportRevision,
                    Objects.requireNonNull(view.members().get(self)).report().revision());
        }
        // The orders of an earlier decider last until its lease ends.
        var orders = view.orders()
                .content()
                .filter(_ -> view.orders().revision() > decider.orElseThrow().modRevision())
                .orElse(AgentOrders.NONE);
        deliver(orders.messagesFor(self));
        if (orders.reportsRequested() != reportsRequested) {
            reportsRequested = orders.reportsRequested();
            host.deliver(new ToAgent.RequestReport());
        }
    }

    private void deliver(List<ToAgent> messages) {
        var now = host.ticker().nanos();
        if (!messages.equals(delivered) || now - deliveredAt >= REPEAT.toNanos()) {
            delivered = messages;
            deliveredAt = now;
            messages.forEach(host::deliver);
        }
    }

    void reported(OwnView own) {
        var end = own.report().postgres().position();
        // The leader of a standby cluster is healthy without new WAL, because its upstream may be idle.
        if (end.isPresent() && (!end.equals(endOfWal) || own.report().holdsKeyAsStandby())) {
            endOfWal = end;
            walChangedAt = host.ticker().nanos();
        }
        unsent = Optional.of(own.report()).filter(_ -> decider.isPresent());
        send();
    }

    /** One write at a time, and always of the newest report. One that fails is not repeated: the next report is fresher. */
    private void send() {
        if (sending || unsent.isEmpty() || decider.isEmpty()) {
            return;
        }
        var unchangedFor = Duration.ofNanos(host.ticker().nanos() - walChangedAt);
        var report = new MemberReport(process, needsDecider, unsent.get(), Optional.of(unchangedFor));
        unsent = Optional.empty();
        sending = true;
        host.etcd()
                .call(
                        protocol.report(decider.get(), reportRevision, report),
                        DeciderLoop.TIMEOUT,
                        outcome -> host.execute(() -> {
                            sending = false;
                            outcome.ifPresent(reported -> reportRevision = reported.revision());
                            send();
                        }));
    }
}
