package io.matriarch.agent.config;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.spec.LdapAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The password of the LDAP search account, which pg_hba.conf includes with {@code @}. At a failed login PostgreSQL logs the line that has
 * matched, but not what the line includes. The file is in the data directory, so that it is in every backup that has the line.
 */
public final class LdapPasswordFile {

    public static final String NAME = "matriarch.ldap";

    private LdapPasswordFile() {}

    /** PostgreSQL looks for the file beside {@code hba_file}, which on an adopted server can be a link in another directory. */
    public static String withFullPath(String hostBased, Path data) {
        return hostBased.replace(" @" + NAME + "\n", " @\"%s\"\n".formatted(data.resolve(NAME)));
    }

    /** To be called before pg_hba.conf is written. Returns whether PostgreSQL has to read the file again. */
    public static boolean write(Path data, ServerFiles files, ServerSettings settings) throws IOException {
        var file = data.resolve(NAME);
        var exists = Files.exists(file);
        if (!exists && !LdapAccount.isUsedIn(settings.cluster())) {
            return false;
        }
        // One that is no longer needed is emptied, because the pg_hba.conf on the disk may still name it.
        var text = Optional.ofNullable(settings.rolePasswords().get(LdapAccount.SECRET))
                .map(password ->
                        "ldapbindpasswd=\"%s\"\n".formatted(password.value().replace("\"", "\"\"")))
                .orElse("");
        if (exists && ServerFiles.text(file).equals(text)) {
            return false;
        }
        files.write(file, text);
        return true;
    }
}
