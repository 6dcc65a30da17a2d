package io.matriarch.agent.access;

import io.matriarch.agent.sql.ScramVerifier;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.postgresql.util.PasswordUtil;

/** The passwords that are published in Pigsty's templates. */
public final class PublishedPasswords {
    /** The subject of the agent's condition. */
    public static final String SUBJECT = "published passwords";

    public static final String PASSPHRASE = "pgBackRest";

    private static final List<String> ALL = List.of(
            "DBUser.DBA",
            "DBUser.Replicator",
            "DBUser.Monitor",
            "DBUser.Meta",
            "DBUser.Viewer",
            "Patroni.API",
            PASSPHRASE);

    private PublishedPasswords() {}

    public static boolean include(Secret password) {
        return ALL.contains(password.value());
    }

    /** Also as a hash. A SCRAM verifier takes long to try, so only those of roles with Pigsty's names are. */
    @SuppressWarnings("deprecation") // PostgreSQL still stores MD5 hashes
    public static boolean include(RoleName role, Secret password) {
        if (password.isHash() && password.value().startsWith("md5")) {
            return ALL.stream()
                    .anyMatch(known -> PasswordUtil.encodeMd5(role.value(), known.toCharArray())
                            .equals(password.value()));
        }
        return include(password)
                || ScramVerifier.parse(password.value())
                        .filter(verifier -> role.value().startsWith("dbuser_")
                                && ALL.stream().anyMatch(verifier::accepts))
                        .isPresent();
    }

    /** For {@code risk}: the accounts of a running cluster that have one. */
    public static Optional<String> inForce(AgentConfig config) {
        var system = Stream.of(config.postgresPassword(), config.replicationPassword())
                .filter(PublishedPasswords::include)
                .limit(1)
                .map(
                        _ ->
                                "postgres or the replication role (apply without pg_dbsu_password and pg_replication_password, then run `matriarch rotate`)");
        var declared = config.rolePasswords().entrySet().stream()
                .filter(role -> include(role.getValue()))
                .map(role -> role.getKey().value());
        var rest = config.patroni().filter(api -> include(api.password())).map(_ -> "patroni_password").stream();
        return Stream.of(system, declared, rest)
                .flatMap(names -> names)
                .reduce("%s, %s"::formatted)
                .map("anybody can log in with a password that Pigsty has published; change that of %s"::formatted);
    }
}
