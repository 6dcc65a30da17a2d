package io.matriarch.demo;

import io.matriarch.installation.Child;
import io.matriarch.installation.Host;
import io.matriarch.installation.InstallationFailure;
import io.matriarch.installation.NodeProcesses;
import io.matriarch.installation.Sshd;
import io.matriarch.installation.Workplace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Injects faults into nodes, and undoes them. */
final class Injection {

    private final Workplace workplace;
    private final Sshd sshd;
    private final Map<Host, Child> servers = new HashMap<>();

    Injection(Workplace workplace, Sshd sshd) {
        this.workplace = workplace;
        this.sshd = sshd;
    }

    /** Boots a host: its sshd listens. */
    void boot(Host node) throws InterruptedException {
        servers.put(node, sshd.start(node));
    }

    /** The process id that {@link #killPostmaster} is going to kill. */
    long postmaster(Host node) {
        var file = workplace.postmasterPid(node.instance());
        return NodeProcesses.postmaster(file)
                .orElseThrow(() -> new InstallationFailure("cannot read the postmaster PID from %s".formatted(file)));
    }

    void killPostmaster(long postmaster) {
        var killed = ProcessHandle.of(postmaster).map(ProcessHandle::destroyForcibly);
        if (!killed.orElse(false)) {
            throw new InstallationFailure("cannot kill the postmaster (PID %d)".formatted(postmaster));
        }
    }

    /** Kills all processes of the node and returns their number. The agent goes first, so that it cannot react. */
    int killHost(Host node) {
        var processes = NodeProcesses.in(workplace.node(node.instance()));
        processes.forEach(ProcessHandle::destroyForcibly);
        var ssh = Optional.ofNullable(servers.get(node)).map(Child::family).orElse(List.of());
        ssh.forEach(ProcessHandle::destroyForcibly);
        // Processes that were started meanwhile.
        NodeProcesses.in(workplace.node(node.instance())).forEach(ProcessHandle::destroyForcibly);
        return processes.size() + ssh.size();
    }
}
