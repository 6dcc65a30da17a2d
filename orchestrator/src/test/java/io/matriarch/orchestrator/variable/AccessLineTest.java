package io.matriarch.orchestrator.variable;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessLineTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host all all 10.0.0.0/8 ldap ldapserver=ldap.example.net ldapprefix=\"cn=\" ldapsuffix=\", dc=example, dc=net\"",
                "hostssl all +staff 10.0.0.0/8 ldap ldapserver=10.1.1.1 ldapport=389 ldaptls=1 ldapbasedn=\"dc=example, dc=net\""
                        + " ldapsearchattribute=uid",
                "host all all 10.0.0.0/8 gss include_realm=0 krb_realm=EXAMPLE.COM",
                "host \"My App\" all samenet scram-sha-256",
            })
    void takesWhatPostgresqlTakes(String line) {
        assertThat(AccessLine.parse(line)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host all all 10.0.0.0/8 ldap",
                "host all all 10.0.0.0/8 ldap ldapserver=a ldapprefix=x ldapbasedn=y",
                "host all all 10.0.0.0/8 ldap ldapserver=a ldapbasedn=y ldapbindpasswd=secret",
                "host all all 10.0.0.0/8 ldap ldapserver=a ldapserver=b ldapprefix=x",
                "host all all 10.0.0.0/8 ldap ldapserver=a ldapprefix=x color=blue",
                "local all all gss",
                "host all all 10.0.0.0/8 trust include_realm=0",
            })
    void refusesWhatKeepsAServerFromStartingOrHoldsAPassword(String line) {
        assertThat(AccessLine.parse(line)).isEmpty();
    }
}
