package io.matriarch.agent.access;

import java.util.List;

/**
 * The access rules of one instance, as text in the form of pg_hba.conf.
 *
 * @param server all of PostgreSQL's
 * @param declared those of them that the inventory declares, or that the server was adopted with
 * @param pooler PgBouncer's for clients that do not come from a member
 * @param members the networks of the members, this instance's first
 */
public record RuleFiles(String server, String declared, String pooler, List<String> members) {

    public RuleFiles {
        members = List.copyOf(members);
    }

    @Override
    public String toString() {
        return "access rules"; // adopted ones can have a password
    }
}
