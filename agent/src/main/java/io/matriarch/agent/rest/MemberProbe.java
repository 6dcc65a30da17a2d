package io.matriarch.agent.rest;

import io.matriarch.agent.state.MemberProbeResult;
import io.matriarch.etcd.runtime.TcpProbe;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.HostProbe;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Asks the REST port of another member which epoch its agent has accepted. */
public final class MemberProbe {

    static final String PATH = "/epoch";

    private static final Pattern RESPONSE =
            Pattern.compile("(?s)HTTP/1\\.1 200.*?\r\n\r\n([1-9]\\d{0,19}) ([1-9]\\d{0,17})\n");

    private MemberProbe() {}

    /** Blocks for at most {@code patience} if the host does not answer, and a little longer if only its agent does not. */
    public static MemberProbeResult of(AgentConfig own, Member member, Duration timeout) {
        var port = own.settings().restPort();
        var handshake = TcpProbe.of(member.address(), List.of(port, port, port), timeout);
        return handshake
                .<MemberProbeResult>map(result -> switch (result) {
                    case HostProbe.Result.NO_ANSWER -> new MemberProbeResult.NoAnswer();
                    case HostProbe.Result.REFUSED -> new MemberProbeResult.Unknown();
                    case HostProbe.Result.ACCEPTED -> parse(AgentCheck.get(own, member, PATH));
                })
                .orElseGet(MemberProbeResult.Unknown::new);
    }

    static MemberProbeResult parse(String response) {
        var match = RESPONSE.matcher(response);
        return match.matches()
                ? new MemberProbeResult.Accepted(
                        new SystemIdentifier(match.group(1)), new Epoch(Long.parseLong(match.group(2))))
                : new MemberProbeResult.Unknown();
    }

    static Answer answer(Snapshot seen) {
        return seen.server()
                .system()
                .map(system -> Answer.text(
                        Answer.OK,
                        system.value() + " " + seen.report().accepted().value() + "\n"))
                .orElseGet(() -> Answer.text(Answer.UNAVAILABLE, ""));
    }
}
