package io.matriarch.simulator.installation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The operating system user that owns the nodes' files and processes. PostgreSQL refuses to run as root, so root uses
 * {@code postgres}; any other user uses their own account.
 *
 * @param group its primary group
 * @param isAnother whether it differs from the current user, which is possible only for root
 */
public record Account(String name, String group, boolean isAnother) {

    private static final String FOR_ROOT = "postgres";
    private static final Path SHADOW = Path.of("/etc/shadow");

    public static Account unprivileged() {
        var mine = System.getProperty("user.name", "");
        if (!isRoot()) {
            return new Account(mine, Programs.output(List.of("id", "-gn")), false);
        }
        var group = Programs.output(List.of("id", "-gn", FOR_ROOT));
        return new Account(FOR_ROOT, group, true);
    }

    /** Wraps {@code command} to run as this user. It does not fork, so the process ID stays the same. */
    public List<String> running(List<String> command) {
        if (!isAnother) {
            return command;
        }
        var all = new ArrayList<>(List.of("setpriv", "--reuid=" + name, "--regid=" + group, "--init-groups", "--"));
        all.addAll(command);
        return all;
    }

    public boolean canRun(Path program) {
        try {
            Programs.output(running(List.of("test", "-x", program.toString())));
            return true;
        } catch (InstallationFailure no) {
            return false;
        }
    }

    /** Makes the user the owner of a file. */
    public void own(Path path) throws IOException {
        if (isAnother) {
            var users = path.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(path, users.lookupPrincipalByName(name));
        }
    }

    /** Whether the user's password is locked, in which case sshd accepts a key only with PAM. */
    public boolean needsPam() {
        if (!isAnother) {
            return false;
        }
        try (var lines = Files.lines(SHADOW)) {
            return lines.anyMatch(line -> line.startsWith(name + ":!"));
        } catch (IOException unreadable) {
            return false;
        }
    }

    public static boolean isRoot() {
        try {
            return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException noProc) {
            throw new InstallationFailure("Linux with /proc is required", noProc);
        }
    }
}
