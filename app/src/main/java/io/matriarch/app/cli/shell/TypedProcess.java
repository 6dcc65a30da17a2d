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

    private static final String SU = "su|runuser";

    /** The fields of {@code /proc/PID/stat} that matter; see proc(5). */
    private record Status(long pid, String program, long parent, long group, long foregroundGroup) {}

    private TypedProcess() {}

    /** False wherever {@code proc} does not tell. */
    static boolean isTyped(Path proc, long pid) {
        try {
            var own = status(proc, pid);
            var judged = own;
            while (judged.parent() > 0 && isWrapper(proc, status(proc, judged.parent()))) {
                judged = status(proc, judged.parent());
            }
            return isTerminal(proc, pid, 0)
                    && isTerminal(proc, pid, 1)
                    && judged.group() == judged.pid()
                    && judged.foregroundGroup() == judged.group()
                    // A background group is stopped when it reads its controlling terminal. Under su -c there is none.
                    && (own.foregroundGroup() == own.group() || own.foregroundGroup() < 0);
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * Whether that process only runs a command line for its caller. It may give the command a group, a session or a terminal of its
     * own, also in a script, so only the outermost one tells.
     */
    private static boolean isWrapper(Path proc, Status process) throws IOException {
        return process.program().matches("sudo(-rs|\\.ws)?|timeout|" + SU)
                || (process.parent() > 0
                        && status(proc, process.parent()).program().matches(SU)
                        && runsCommandLine(proc, process.pid()));
    }

    /** The shell of {@code su -c}, as opposed to an interactive one or a script's. */
    private static boolean runsCommandLine(Path proc, long pid) throws IOException {
        var words = Files.readString(proc.resolve(pid + "/cmdline"), StandardCharsets.ISO_8859_1)
                .split("\0", -1);
        return words.length > 1 && words[0].endsWith("sh") && words[1].equals("-c");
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
