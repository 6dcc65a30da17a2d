package io.matriarch.app.demo;

import io.matriarch.simulator.installation.ChildProcess;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.NodeProcesses;
import io.matriarch.simulator.installation.Sshd;
import io.matriarch.simulator.installation.WorkDirectory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Injects faults into nodes, and undoes them. */
final class FaultInjector {

    private final WorkDirectory workplace;
    private final Sshd sshd;
    private final Map<LocalHost, ChildProcess> servers = new HashMap<>();

    FaultInjector(WorkDirectory workplace, Sshd sshd) {
        this.workplace = workplace;
        this.sshd = sshd;
    }

    /** Boots a host: its sshd listens. */
    void boot(LocalHost node) throws InterruptedException {
        servers.put(node, sshd.start(node));
    }

    /** The process id that {@link #killPostmaster} is going to kill. */
    long postmaster(LocalHost node) {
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
    int killHost(LocalHost node) {
        var processes = NodeProcesses.in(workplace.node(node.instance()));
        processes.forEach(ProcessHandle::destroyForcibly);
        var ssh = Optional.ofNullable(servers.get(node))
                .map(ChildProcess::processTree)
                .orElse(List.of());
        ssh.forEach(ProcessHandle::destroyForcibly);
        // Processes that were started meanwhile.
        NodeProcesses.in(workplace.node(node.instance())).forEach(ProcessHandle::destroyForcibly);
        return processes.size() + ssh.size();
    }
}
