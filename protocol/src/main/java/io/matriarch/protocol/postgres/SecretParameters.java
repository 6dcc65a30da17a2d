package io.matriarch.protocol.postgres;

import java.util.regex.Pattern;

/** The parameters of PostgreSQL whose values can hold a secret. They are given to no port without a login, and not to etcd. */
public final class SecretParameters {
    /** Commands, connection strings, and whatever an application or an unknown extension has defined. */
    private static final Pattern SECRET = Pattern.compile(
            "(?i).*(_command|conninfo)|(?!(pg_stat_statements|auto_explain)\\.).*\\..*", Pattern.DOTALL);

    private SecretParameters() {}

    public static boolean include(String name) {
        return SECRET.matcher(name).matches();
    }
}
