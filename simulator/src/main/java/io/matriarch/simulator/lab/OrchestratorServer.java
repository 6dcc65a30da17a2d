package io.matriarch.simulator.lab;

import io.matriarch.simulator.installation.ChildProcesses;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.OrchestratorProcess;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.installation.WorkDirectory;
import java.nio.file.Path;

/** The orchestrator's process on its host. */
public final class OrchestratorServer {

    private final String namespace;
    private final ChildProcesses children;
    private final WorkDirectory workDirectory;
    private final OrchestratorApi api;
    private final RealTime time;

    public OrchestratorServer(
            String namespace,
            ChildProcesses children,
            WorkDirectory workDirectory,
            OrchestratorApi api,
            RealTime time) {
        this.namespace = namespace;
        this.children = children;
        this.workDirectory = workDirectory;
        this.api = api;
        this.time = time;
    }

    /** Returns when it is ready. */
    public void start() throws InterruptedException {
        start(OrchestratorProcess.ownJar());
    }

    public void start(Path jar) throws InterruptedException {
        OrchestratorProcess.start(children, workDirectory, Namespaces.inside(namespace), api, time, jar);
    }

    /** {@code kill -9}. */
    public void kill() {
        Namespaces.killAll(namespace);
    }
}
