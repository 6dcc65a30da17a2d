package io.matriarch.simulator.installation;

import io.matriarch.agent.system.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Stops all processes of an installation, in whatever state. It runs once: at the end of the run, or on Ctrl-C. */
public final class Teardown {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int ROUNDS = 5;

    private final WorkDirectory workDirectory;
    private final ChildProcesses children;
    private final RealTime time;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private List<String> left = List.of();
    private volatile boolean done;

    public Teardown(WorkDirectory workDirectory, ChildProcesses children, RealTime time) {
        this.workDirectory = workDirectory;
        this.children = children;
        this.time = time;
    }

    /** Registers a client to close before the servers stop. */
    public synchronized <T extends AutoCloseable> T closing(T client) {
        clients.add(client);
        return client;
    }

    /** Stops all processes, and deletes all files unless {@code keepFiles}. Returns what could not be removed. */
    public synchronized List<String> run(boolean keepFiles) {
        if (!done) {
            done = true;
            clients.forEach(Teardown::close);
            endProcesses();
            left = leftovers(keepFiles);
        }
        return left;
    }

    /** Whether it has started. */
    public boolean isDone() {
        return done;
    }

    /** Stops the orchestrator, sshd and etcd first, then the agents, then PostgreSQL. */
    private void endProcesses() {
        var all = children.stopStarting();
        all.forEach(child -> child.end(TIMEOUT));
        for (var round = 0; round < ROUNDS; round++) {
            var processes = NodeProcesses.in(workDirectory.nodes());
            if (processes.isEmpty()) {
                return;
            }
            processes.stream().filter(NodeProcesses::isAgent).forEach(ProcessHandle::destroyForcibly);
            endPostgres(round);
        }
    }

    /** An immediate shutdown first: a killed PostgreSQL leaves shared memory behind. */
    private void endPostgres(int round) {
        var processes = NodeProcesses.in(workDirectory.nodes());
        if (round == 0) {
            processes.stream()
                    .filter(process -> postmasters().contains(process.pid()))
                    .forEach(process -> Signal.QUIT.send(process.pid()));
            awaitEnd(processes, TIMEOUT);
        }
        processes.forEach(ProcessHandle::destroyForcibly);
        awaitEnd(processes, Duration.ofSeconds(2));
    }

    private List<Long> postmasters() {
        try (var nodes = Files.list(workDirectory.nodes())) {
            return nodes.map(node -> NodeProcesses.postmaster(node.resolve("data/postmaster.pid")))
                    .flatMapToInt(pid -> pid.stream())
                    .asLongStream()
                    .boxed()
                    .toList();
        } catch (IOException noNodes) {
            return List.of();
        }
    }

    private void awaitEnd(List<ProcessHandle> processes, Duration timeout) {
        try {
            time.await(timeout, () -> processes.stream().noneMatch(ProcessHandle::isAlive));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private List<String> leftovers(boolean keepFiles) {
        var found = new ArrayList<String>();
        NodeProcesses.mentioning(workDirectory.root())
                .forEach(process -> found.add("process " + NodeProcesses.describe(process)));
        if (!keepFiles && !workDirectory.delete()) {
            workDirectory.contents().stream().map(Path::toString).forEach(found::add);
        }
        return found;
    }

    private static void close(AutoCloseable client) {
        try {
            client.close();
        } catch (Exception unimportant) { // Its server is about to be stopped anyway.
        }
    }
}
