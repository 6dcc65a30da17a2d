package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.AccessRule;

/** The account with which PostgreSQL searches an LDAP directory. Its password is no part of a rule, because rules are in the journal. */
public final class LdapAccount {

    public static final String KEY = "pg_ldap_bind_password";

    /** The password is stored and sent among those of the roles. PostgreSQL reserves names that begin with {@code pg_}. */
    public static final RoleName SECRET = new RoleName("pg_ldap_bind");

    private LdapAccount() {}

    public static boolean isUsedBy(AccessRule.Line line) {
        return line.method().matches("ldap( .*)? ldapbinddn=.*");
    }

    public static boolean isUsedIn(ClusterSettings settings) {
        return settings.databaseSettings().access().stream()
                .flatMap(access -> access.rules().stream())
                .flatMap(rule -> rule.lines().stream())
                .anyMatch(LdapAccount::isUsedBy);
    }
}
