package io.matriarch.simulator.lab;

import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalEtcd;
import io.matriarch.simulator.installation.Programs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The members of etcd, each on its own host, and their faults. */
public final class EtcdServers {

    private final LocalEtcd etcd;
    private final List<LocalEtcd.Member> members;

    EtcdServers(LocalEtcd etcd, List<LocalEtcd.Member> members) {
        this.etcd = etcd;
        this.members = List.copyOf(members);
    }

    void start() throws InterruptedException {
        etcd.start();
    }

    /** Stops or resumes all members. */
    public void freeze(boolean frozen) {
        for (var member : members) {
            for (var pid : Namespaces.processes(member.name())) {
                signal(frozen ? "STOP" : "CONT", pid);
            }
        }
    }

    private static void signal(String name, long pid) {
        try {
            Programs.output(List.of("kill", "-" + name, Long.toString(pid)));
        } catch (InstallationFailure ended) {
            // The process has already exited.
        }
    }

    /** Kills all members but one, or restarts them with their data. */
    public void loseQuorum(boolean lost) {
        for (var member : members.subList(1, members.size())) {
            if (lost) {
                Namespaces.killAll(member.name());
            } else {
                etcd.start(member);
            }
        }
    }

    /** Moves etcd's leadership to another member, and returns whether that succeeded. */
    public boolean changeLeader() {
        for (var member : members) {
            for (var other : members) {
                if (!other.equals(member) && moves(member, other)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Only the leader itself can hand over. */
    private static boolean moves(LocalEtcd.Member from, LocalEtcd.Member to) {
        try {
            var id = etcdctl(to.url(), "endpoint", "status", "--write-out=json")
                    .replaceFirst("(?s).*\"member_id\":(\\d+).*", "$1");
            etcdctl(from.url(), "move-leader", Long.toHexString(Long.parseUnsignedLong(id)));
            return true;
        } catch (InstallationFailure doesNotLead) {
            return false;
        }
    }

    /** The value of the leader key; empty if it is free or etcd does not answer. */
    public String holder(String key) {
        var urls = members.stream().map(LocalEtcd.Member::url).collect(Collectors.joining(","));
        try {
            return etcdctl(urls, "get", key, "--print-value-only");
        } catch (InstallationFailure noAnswer) {
            return "";
        }
    }

    private static String etcdctl(String urls, String... arguments) {
        var command = new ArrayList<>(
                List.of("env", "ETCDCTL_API=3", "etcdctl", "--endpoints=" + urls, "--command-timeout=3s"));
        command.addAll(List.of(arguments));
        return Programs.output(command);
    }
}
