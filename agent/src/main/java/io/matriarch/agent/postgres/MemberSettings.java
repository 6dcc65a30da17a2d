package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.util.Optional;

/** What {@link ServerSettings} say about this member and the others. */
public final class MemberSettings {

    private MemberSettings() {}

    /** This member's replay delay; empty if it has none. */
    public static Optional<Duration> delay(ServerSettings settings) {
        return Member.delay(settings.instance(), settings.members(), settings.cluster());
    }

    /**
     * Whether that server is a member of the cluster. On any other the agent creates nothing, such as a slot that would
     * retain WAL for ever.
     */
    public static boolean isMember(ServerSettings settings, Upstream server) {
        return settings.members().stream()
                .anyMatch(member -> member.instance().value().equals(server.instance()));
    }

    public static boolean isNostream(ServerSettings settings) {
        return Member.isNostream(settings.instance(), settings.members());
    }

    public static boolean isOtherSite(ServerSettings settings, Upstream server) {
        return !isMember(settings, server) && SitePair.isIn(settings.cluster());
    }
}
