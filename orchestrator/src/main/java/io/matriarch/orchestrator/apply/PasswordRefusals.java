package io.matriarch.orchestrator.apply;

import io.matriarch.agent.access.PublishedPasswords;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.spec.LdapAccount;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Refuses Pigsty's published default passwords, also when they come from a vault or a lookup. */
final class PasswordRefusals {
    private static final String PUBLISHED =
            "this password is one of Pigsty's published defaults, so anybody can log in with it; ";
    private static final String REPLACE = "declare another, such as the output of `openssl rand -base64 24`";

    private PasswordRefusals() {}

    /** @param state {@link ClusterState#unknown} for a new cluster */
    static List<InventoryError> of(String file, DeclaredCluster cluster, ClusterState state) {
        var inside = cluster.spec().settings().databaseSettings();
        var isNew = !Declarations.exists(state);
        var errors = new ArrayList<InventoryError>();
        // A copy has the roles of its source, and a restore must not be held up.
        if (inside.upstream().isPresent() || (isNew && inside.origin().isPresent())) {
            return errors;
        }
        var path = cluster.spec().name() + ".";
        cluster.passwords().forEach((role, password) -> {
            if (PublishedPasswords.include(role, password)) {
                errors.add(new InventoryError(file, path + keyOf(role, cluster), 0, "", PUBLISHED + REPLACE));
            }
        });
        var remove =
                "remove the key, and a random password is generated" + (isNew ? "" : " by the next `matriarch rotate`");
        cluster.systemPasswords().forEach((name, password) -> {
            if (PublishedPasswords.include(password)) {
                var key = name.equals(SystemPasswords.SUPERUSER) ? "pg_dbsu_password" : "pg_replication_password";
                errors.add(new InventoryError(file, path + key, 0, "", PUBLISHED + remove));
            }
        });
        cluster.restPassword()
                .filter(PublishedPasswords::include)
                .ifPresent(_ ->
                        errors.add(new InventoryError(file, path + "patroni_password", 0, "", PUBLISHED + REPLACE)));
        return errors;
    }

    private static String keyOf(RoleName role, DeclaredCluster cluster) {
        for (var variables : cluster.variables().values()) {
            for (var account : Map.of("pg_admin", "dbuser_dba", "pg_monitor", "dbuser_monitor")
                    .entrySet()) {
                var name = variables.get(account.getKey() + "_username") instanceof YamlNode.Scalar declared
                        ? declared.text()
                        : account.getValue();
                if (name.equals(role.value()) && variables.containsKey(account.getKey() + "_password")) {
                    return account.getKey() + "_password";
                }
            }
        }
        return role.equals(LdapAccount.SECRET) ? "pg_ldap_bind_password" : "pg_users[%s].password".formatted(role);
    }
}
