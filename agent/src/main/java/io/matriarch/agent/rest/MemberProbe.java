package io.matriarch.agent.rest;

import io.matriarch.agent.sidecar.AgentCheck;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.runtime.TcpProbe;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** Asks the REST port of another member which epoch its agent has accepted. */
public final class MemberProbe {

    static final String PATH = "/epoch";

    private static final Pattern RESPONSE =
            Pattern.compile("(?s)HTTP/1\\.1 200.*?\r\n\r\n([1-9]\\d{0,19}) ([1-9]\\d{0,17})\n");

    /** What the probe has shown. */
    public sealed interface Result {

        /** The host has answered no TCP handshake. */
        record NoAnswer() implements Result {}

        /** The host has answered and named no epoch, or this host could not open a socket. */
        record Unknown() implements Result {}

        /** The agent has accepted that epoch, and has a data directory of that system. */
        record Accepted(SystemIdentifier system, Epoch epoch) implements Result {}
    }

    private MemberProbe() {}

    /** Blocks for at most {@code patience} if the host does not answer, and a little longer if only its agent does not. */
    public static Result of(AgentConfig own, Member member, Duration patience) {
        var port = own.settings().restPort();
        var handshake = TcpProbe.of(member.address(), List.of(port, port, port), patience);
        return handshake
                .<Result>map(result -> switch (result) {
                    case HostProbe.Result.NO_ANSWER -> new Result.NoAnswer();
                    case HostProbe.Result.REFUSED -> new Result.Unknown();
                    case HostProbe.Result.ACCEPTED -> parse(AgentCheck.get(own, member, PATH));
                })
                .orElseGet(Result.Unknown::new);
    }

    static Result parse(String response) {
        var match = RESPONSE.matcher(response);
        return match.matches()
                ? new Result.Accepted(new SystemIdentifier(match.group(1)), new Epoch(Long.parseLong(match.group(2))))
                : new Result.Unknown();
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
