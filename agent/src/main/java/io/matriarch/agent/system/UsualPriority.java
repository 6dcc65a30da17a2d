package io.matriarch.agent.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The systemd unit lowers the agent's nice value and OOM score. Its children inherit both, and need no privilege to raise them to 0. */
public final class UsualPriority {

    /** To be put before a command; empty unless this process is favored. */
    public static final List<String> PREFIX = prefix(Path.of("/proc/self"));

    private UsualPriority() {}

    static List<String> prefix(Path process) {
        try {
            var words = new ArrayList<String>();
            if (Files.readString(process.resolve("oom_score_adj")).startsWith("-")) {
                words.addAll(List.of("/bin/sh", "-c", "echo 0 >/proc/self/oom_score_adj; exec \"$@\"", "sh"));
            }
            var nice = Processes.niceValue(Files.readString(process.resolve("stat")));
            if (nice < 0) {
                words.addAll(List.of("nice", "-n", Integer.toString(-nice)));
            }
            return List.copyOf(words);
        } catch (IOException notLinux) {
            return List.of();
        }
    }
}
