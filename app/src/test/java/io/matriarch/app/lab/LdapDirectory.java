package io.matriarch.app.lab;

import io.matriarch.simulator.installation.Account;
import io.matriarch.simulator.installation.Programs;
import java.nio.file.Path;
import java.util.List;

/** A slapd on a host of a lab that allows no anonymous search. Each person's password is {@link #PASSWORD}. */
record LdapDirectory(AdoptionLab lab, int host) {

    static final String PASSWORD = "of-the-directory";
    static final String SEARCH_PASSWORD = "s3arch \"of\", #1";

    private static final int PORT = 3890;
    private static final String BASE = "dc=example,dc=org";
    private static final String READER = "cn=reader," + BASE;

    /** The method of a rule, without the password. */
    String method() {
        return "ldap ldapserver=%s ldapport=%d ldapbasedn=\"%s\" ldapsearchattribute=uid ldapbinddn=\"%s\""
                .formatted(lab.address(host), PORT, BASE, READER);
    }

    String methodWithUrl() {
        return "ldap ldapurl=\"ldap://%s:%d/%s?uid?sub\" ldapbinddn=\"%s\""
                .formatted(lab.address(host), PORT, BASE, READER);
    }

    void start(String... people) {
        var directory = lab.files().root().resolve("ldap");
        Programs.output(List.of("install", "-d", "-o", Account.unprivileged().name(), directory.toString()));
        var entries = new StringBuilder("dn: %s\nobjectClass: domain\ndc: example\n".formatted(BASE));
        for (var name : people) {
            entries.append(
                    "\ndn: uid=%1$s,%2$s\nobjectClass: account\nobjectClass: simpleSecurityObject\nuid: %1$s\nuserPassword: %3$s\n"
                            .formatted(name, BASE, PASSWORD));
        }
        var settings = write(
                directory, "slapd.conf", """
                include /etc/ldap/schema/core.schema
                include /etc/ldap/schema/cosine.schema
                modulepath /usr/lib/ldap
                moduleload back_mdb
                database mdb
                suffix "%s"
                directory %s
                rootdn "%s"
                rootpw "%s"
                access to * by anonymous auth
                """.formatted(BASE, directory, READER, SEARCH_PASSWORD.replace("\"", "\\\"")));
        lab.shell(
                host,
                "/usr/sbin/slapadd -f %s -l %s".formatted(settings, write(directory, "entries", entries.toString())));
        var url = "ldap://%s:%d".formatted(lab.address(host), PORT);
        lab.start("slapd", lab.on(host, "/usr/sbin/slapd", "-d", "0", "-f", settings.toString(), "-h", url));
    }

    private Path write(Path directory, String name, String text) {
        lab.files().write(directory.resolve(name), text);
        return directory.resolve(name);
    }
}
