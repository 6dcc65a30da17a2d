package io.matriarch.app.cli.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells a typed command from a script's, although both may have a terminal. An interactive shell makes each command the leader of the
 * terminal's foreground process group; a script's child stays in the script's group.
 */
final class TypedProcess {

    /** The fields of {@code /proc/PID/stat} that matter; see proc(5). */
    private record Status(long pid, String program, long parent, long group, long foregroundGroup) {}

    private TypedProcess() {}

    /** False wherever {@code proc} does not tell. */
    static boolean isTyped(Path proc, long pid) {
        try {
            var judged = status(proc, pid);
            // sudo may give its command a terminal and a group of its own, also in a script.
            while (judged.parent() > 0
                    && status(proc, judged.parent()).program().matches("sudo(-rs|\\.ws)?")) {
                judged = status(proc, judged.parent());
            }
            return isTerminal(proc, pid, 0)
                    && isTerminal(proc, pid, 1)
                    && judged.group() == judged.pid()
                    && judged.foregroundGroup() == judged.group();
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isTerminal(Path proc, long pid, int descriptor) throws IOException {
        return Files.readSymbolicLink(proc.resolve(pid + "/fd/" + descriptor))
                .toString()
                .matches("/dev/(pts/\\d+|tty\\w*|hvc\\d+|console)");
    }

    /** The program's name is in parentheses, and may contain anything. */
    private static Status status(Path proc, long pid) throws IOException {
        var line = Files.readString(proc.resolve(pid + "/stat"), StandardCharsets.ISO_8859_1);
        var end = line.lastIndexOf(')');
        var fields = line.substring(end + 2).split(" ", -1);
        return new Status(
                pid,
                line.substring(line.indexOf('(') + 1, end),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[5]));
    }
}
