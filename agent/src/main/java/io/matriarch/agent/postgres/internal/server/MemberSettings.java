package io.matriarch.agent.postgres.internal.server;

import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.internal.site.SitePair;
import java.time.Duration;
import java.util.Optional;

/** What {@link ServerSettings} say about this member and the others. */
public final class MemberSettings {

    private MemberSettings() {}

    /** By how much it applies WAL later than it gets it; empty where it does so at once. */
    public static Optional<Duration> delay(ServerSettings settings) {
        return Member.delay(settings.instance(), settings.members(), settings.cluster());
    }

    /** Whether that is a member of the cluster. Elsewhere nothing is left behind, such as a slot that keeps WAL for ever. */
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
