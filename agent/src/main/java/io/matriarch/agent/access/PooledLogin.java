package io.matriarch.agent.access;

import io.matriarch.agent.access.HbaLine.Client;
import java.util.List;
import java.util.Optional;

/**
 * One role's login to one database, with the lines that match both. Here it is decided whether PgBouncer admits it.
 *
 * @param server of pg_hba.conf
 * @param declared those of them that are the user's own
 * @param pooler of {@code pgb_hba_rules}, and its defaults
 */
public record PooledLogin(
        PooledRole role, String database, List<HbaLine> server, List<HbaLine> declared, List<HbaLine> pooler) {

    /** Whether a client that arrives from that member, as those of HAProxy and of other poolers do, gets in with its password. */
    boolean isAdmitted(Client member, boolean tls) {
        return isAdmittedByPostgres(member, tls) && !isRefusedEverywhereByPooler(member, tls);
    }

    /**
     * As port 5432 decides for that member's address. A declared {@code local} rule admits a role to PgBouncer alone, unless a rule for every
     * address concerns the role.
     */
    boolean isAdmittedByPostgres(Client member, boolean tls) {
        if (role.locked() || role.closed().contains(database) || isRejectedOnSocket()) {
            return false;
        }
        return admitsPassword(server, member, tls)
                || (onSocket(declared).filter(HbaLine::admitsPassword).isPresent()
                        && server.stream().noneMatch(line -> line.isForEveryAddress(member)));
    }

    /** PgBouncer cannot tell where a member's client comes from, so its own rules refuse that client only if they admit no address. */
    boolean isRefusedEverywhereByPooler(Client member, boolean tls) {
        for (var line : pooler) {
            if (line.matchesTransport(tls) && (line.admitsPassword() || line.isForEveryAddress(member))) {
                return !line.admitsPassword();
            }
        }
        return pooler.stream().anyMatch(line -> line.isForEveryAddress(member));
    }

    /** Whether PgBouncer itself can log in to PostgreSQL as this role. */
    boolean worksOnSocket() {
        return onSocket(server).filter(HbaLine::admitsPassword).isPresent();
    }

    /** A warm pool would hide that. */
    private boolean isRejectedOnSocket() {
        return !database.equals(InstanceRules.CONSOLE)
                && onSocket(server)
                        .filter(line -> !line.method().equals(HbaLine.REJECT))
                        .isEmpty();
    }

    boolean isTrusted(Client client) {
        return directMethod(client, false).equals(HbaLine.TRUST);
    }

    /** The method that port 5432 uses for that client. */
    String directMethod(Client client, boolean tls) {
        return first(server, client, tls).map(HbaLine::method).orElse(HbaLine.REJECT);
    }

    public static boolean admitsPassword(List<HbaLine> lines, Client client, boolean tls) {
        return first(lines, client, tls).filter(HbaLine::admitsPassword).isPresent();
    }

    private static Optional<HbaLine> first(List<HbaLine> lines, Client client, boolean tls) {
        return lines.stream()
                .filter(line -> line.matchesTransport(tls) && line.matches(client))
                .findFirst();
    }

    private static Optional<HbaLine> onSocket(List<HbaLine> lines) {
        return lines.stream().filter(HbaLine::isLocal).findFirst();
    }
}
