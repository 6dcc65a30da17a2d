package io.matriarch.simulator.world.node;

import io.matriarch.agent.AgentState;
import io.matriarch.agent.rest.MemberProbe.Result;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.id.NodeAddress;
import java.time.Duration;
import java.util.function.Consumer;

/** The production's {@code MemberProbe}: a TCP handshake with the member's kernel, and then a request to its agent. */
final class VirtualMemberProbe {

    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final Consumer<Result> done;
    private boolean ended;

    private VirtualMemberProbe(Host host, Consumer<Result> done) {
        this.host = host;
        this.done = done;
    }

    static void start(Host host, NodeAddress address, Duration patience, Consumer<Result> done) {
        host.postgres().probe(address, patience, handshake -> {
            if (handshake == HostProbe.Result.NO_ANSWER) {
                done.accept(new Result.NoAnswer());
            } else {
                host.members()
                        .apply(address)
                        .ifPresentOrElse(
                                new VirtualMemberProbe(host, done)::ask, () -> done.accept(new Result.Unknown()));
            }
        });
    }

    private void ask(Node member) {
        host.clock().after(REQUEST_TIMEOUT_NANOS, () -> end(new Result.Unknown()));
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
                        .<Result>map(system -> new Result.Accepted(system, report.accepted())))
                .orElseGet(Result.Unknown::new);
        host.network().send(member.place(), host.place(), () -> end(result));
    }

    private void end(Result result) {
        if (!ended) {
            ended = true;
            done.accept(result);
        }
    }
}
