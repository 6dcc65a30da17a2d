package io.matriarch.agent.patroni;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import java.util.Optional;

/** Matriarch's states and roles in Patroni's vocabulary. */
public final class PatroniWords {

    public static final String IN_ARCHIVE_RECOVERY = "in archive recovery";

    private PatroniWords() {}

    /** A member's {@code patroni_name}. */
    public static String name(InstanceId member, AgentConfig config) {
        return MemberNames.of(config.settings(), config.instance()).nameOf(member);
    }

    /** How a running standby gets its WAL; empty if it should stream and does not. */
    public static Optional<String> replicationState(PostgresReport server, AgentConfig config) {
        return server.upstream()
                .filter(_ -> server.state() == PostgresReport.ServerState.RUNNING)
                .filter(upstream -> upstream.streaming() || Member.isNostream(config.instance(), config.members()))
                .map(upstream -> upstream.streaming() ? "streaming" : IN_ARCHIVE_RECOVERY);
    }

    /** The state of a server. */
    public static String state(PostgresReport server) {
        return switch (server.state()) {
            case UNKNOWN -> "unknown";
            case ABSENT -> "uninitialized";
            case INITIALIZING -> "initializing new cluster";
            case CLONING -> "creating replica";
            case REWINDING -> "rewinding";
            case STOPPED -> "stopped";
            case CRASHED -> "crashed";
            case STARTING -> "starting";
            case RUNNING -> "running";
            case STOPPING -> "stopping";
        };
    }

    /** The role of a server; what is not a primary is a replica, or will be one. */
    public static String role(AgentReport report, AgentConfig config) {
        if (isStandbyLeader(report, config)) {
            return "standby_leader";
        }
        var server = report.postgres();
        return server.role().filter(role -> role == ServerRole.PRIMARY).isPresent() ? "primary" : "replica";
    }

    /** Whether it holds the leader key of a standby cluster. */
    public static boolean isStandbyLeader(AgentReport report, AgentConfig config) {
        return config.settings().databaseSettings().upstream().isPresent() && report.holdsKeyAsStandby();
    }

    /** Where clients find a member's server. */
    public static String connectionUrl(NodeAddress address, AgentConfig config) {
        return "postgres://%s:%d/postgres"
                .formatted(address.inUrl(), config.settings().port());
    }

    /** Where its agent answers. */
    public static String apiUrl(NodeAddress address, AgentConfig config) {
        return "%s://%s:%d/patroni"
                .formatted(
                        config.settings().servesHttps() ? "https" : "http",
                        address.inUrl(),
                        config.settings().restPort());
    }

    /** Our version; Patroni's programs read it as numbers with dots. */
    public static String version() {
        var version = PatroniWords.class.getPackage().getImplementationVersion();
        return version == null ? "0.0.0" : version.replaceAll("[^0-9.].*", "");
    }
}
