package io.matriarch.simulator.node;

import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.state.MemberProbeResult;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.HostProbe;
import java.time.Duration;
import java.util.function.Consumer;

/** The production's {@code MemberProbe}: a TCP handshake with the member's kernel, and then a request to its agent. */
final class VirtualMemberProbe {

    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    private final AgentEnvironment host;
    private final Consumer<MemberProbeResult> done;
    private boolean ended;

    private VirtualMemberProbe(AgentEnvironment host, Consumer<MemberProbeResult> done) {
        this.host = host;
        this.done = done;
    }

    static void start(AgentEnvironment host, NodeAddress address, Duration timeout, Consumer<MemberProbeResult> done) {
        host.postgres().probe(address, timeout, handshake -> {
            if (handshake == HostProbe.Result.NO_ANSWER) {
                done.accept(new MemberProbeResult.NoAnswer());
            } else {
                host.members()
                        .apply(address)
                        .ifPresentOrElse(
                                new VirtualMemberProbe(host, done)::ask,
                                () -> done.accept(new MemberProbeResult.Unknown()));
            }
        });
    }

    private void ask(Node member) {
        host.clock().after(REQUEST_TIMEOUT_NANOS, () -> end(new MemberProbeResult.Unknown()));
        host.network().send(host.place(), member.place(), () -> {
            if (member.answers()) {
                member.process().ifPresentOrElse(agent -> agent.execute(() -> answer(member)), () -> answer(member));
            }
        });
    }

    private void answer(Node member) {
        var result = member.agent()
                .flatMap(AgentState::lastReport)
                .flatMap(report -> report.postgres()
                        .system()
                        .<MemberProbeResult>map(system -> new MemberProbeResult.Accepted(system, report.accepted())))
                .orElseGet(MemberProbeResult.Unknown::new);
        host.network().send(member.place(), host.place(), () -> end(result));
    }

    private void end(MemberProbeResult result) {
        if (!ended) {
            ended = true;
            done.accept(result);
        }
    }
}
