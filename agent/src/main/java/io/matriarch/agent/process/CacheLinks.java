package io.matriarch.agent.process;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extends the class list of a {@link CacheTraining}, so that the cache has every lambda of those classes linked. The JVM lists only those that have
 * run, and the training promotes no server.
 *
 * @see <a href="https://github.com/openjdk/jdk/blob/jdk-25-ga/src/hotspot/share/cds/classListParser.cpp">the format</a>
 */
final class CacheLinks {

    /** Each lambda takes memory, so work that no failover waits for is left out. */
    static final List<String> PREFIXES = Stream.concat(
                    Stream.of(
                            "etcd/lease/",
                            "core/failover/",
                            "protocol/agent/",
                            "protocol/report/",
                            "protocol/\\w+/SharedWal",
                            "agent/rules/",
                            "agent/state/",
                            "agent/process/",
                            "agent/control/",
                            "agent/watchdog/",
                            "agent/callback/",
                            "agent/decider/",
                            "agent/patroni/",
                            "agent/rest/Snapshot",
                            "agent/vip/VirtualIp",
                            "agent/\\w+/Former",
                            "agent/\\w+/Pool",
                            "agent/pgbouncer/Stale"),
                    Stream.of(
                                    "Configuration",
                                    "DeclaredState",
                                    "HeartbeatWriter",
                                    "History",
                                    "Installation",
                                    "LocalPostgres",
                                    "LocalWal",
                                    "ManagedServer",
                                    "Postmaster",
                                    "Processes",
                                    "Replay",
                                    "ServerLog",
                                    "ServerObserver",
                                    "ServerProcesses",
                                    "ServerStart",
                                    "Shutdown",
                                    "Sql",
                                    "StandbyPromotion",
                                    "SwitchoverDemotion",
                                    "SyncStandbyConfig",
                                    "TimelineComp",
                                    "UserSlots",
                                    "WalFiles",
                                    "WalPages",
                                    "WalRecords")
                            .map(name -> "agent/\\w+/" + name))
            .map(name -> "io/matriarch/" + name)
            .toList();

    private static final Pattern LINKED = Pattern.compile("((?:" + String.join("|", PREFIXES) + ")\\S*) id: \\d+");

    private CacheLinks() {}

    /** Takes the file that {@code -XX:DumpLoadedClassList} has written. */
    public static void main(String[] arguments) throws IOException {
        var list = Path.of(arguments[0]);
        var recorded = Files.readAllLines(list);
        var lines = new ArrayList<>(recorded);
        for (var line : recorded) {
            var name = LINKED.matcher(line);
            if (name.matches()) {
                try (var bytes = ClassLoader.getSystemResourceAsStream(name.group(1) + ".class")) {
                    lines.add(references(ClassFile.of().parse(bytes.readAllBytes())));
                }
            }
        }
        Files.write(list, lines);
    }

    private static String references(ClassModel type) {
        var line = new StringBuilder("@cp ").append(type.thisClass().asInternalName());
        for (var entry : type.constantPool()) {
            if (entry instanceof InvokeDynamicEntry || entry instanceof ClassEntry || entry instanceof MemberRefEntry) {
                line.append(' ').append(entry.index());
            }
        }
        return line.toString();
    }
}
