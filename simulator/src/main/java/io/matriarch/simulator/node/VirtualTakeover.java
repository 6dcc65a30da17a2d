package io.matriarch.simulator.node;

import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.TakeoverPlan;
import io.matriarch.simulator.etcd.VirtualLease;
import io.matriarch.simulator.postgres.SyncRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The first start of an agent on an adopted server, in the order of the agent's {@code Takeover}. A failure ends the agent's process. */
record VirtualTakeover(AgentEnvironment host, HandoverFiles files, VirtualAgent agent, VirtualLease lease) {
    private static final long STOP_PATRONI_NANOS = Duration.ofMillis(300).toNanos();

    void ifPlanned(Runnable then) {
        if (files.isReleased()) {
            agent.kill("this instance was released");
        } else {
            files.takeover().ifPresentOrElse(plan -> run(plan, then), then);
        }
    }

    private void run(TakeoverPlan plan, Runnable then) {
        var postgres = host.postgres();
        if (!agent.keptConfig().keepsHandsOff() || !postgres.isRunning()) {
            files.disablePatroni();
            files.takenOver();
            then.run();
        } else if (!host.etcd().answers(host.place())) {
            agent.kill("etcd is unreachable from this host");
        } else if (postgres.isWritable() != (plan.assignment() instanceof Assignment.Lead)) {
            agent.kill("PostgreSQL is not running in its role");
        } else if (postgres.files().stepsFail() || (plan.stopsPatroni() && !files.stopPatroni())) {
            agent.kill("Patroni cannot be stopped");
        } else {
            host.clock()
                    .after(
                            STOP_PATRONI_NANOS,
                            () -> agent.execute(() -> {
                                if (plan.assignment() instanceof Assignment.Lead lead) {
                                    postgres.commitRule(rule(plan.synchronousStandbyNames()));
                                    acquire(lead, then);
                                } else {
                                    keep(plan.assignment(), Optional.empty(), then);
                                }
                            }));
        }
    }

    /** From {@code ANY 1 ("a", "b")}. */
    private static SyncRule rule(String setting) {
        var words = List.of(setting.split("[ (\",)]+", 0));
        return setting.isEmpty()
                ? new SyncRule.Off()
                : new SyncRule.Any(Integer.parseInt(words.get(1)), words.subList(2, words.size()));
    }

    private void acquire(Assignment.Lead lead, Runnable then) {
        var claim = new LeaderLease.Claim(
                lead.quorum().map(Assignment.Quorum::standbys), Optional.empty(), Optional.empty(), true);
        lease.call(
                new LeaseCall.Acquire(lead.epoch(), claim), agent.keptConfig().lease(), answer -> {
                    if (answer instanceof LeaseAnswer.Acquired(LeaderLease.Acquisition.Taken taken)) {
                        keep(lead, Optional.of(taken.lease()), then);
                    } else {
                        agent.kill("cannot acquire the leader key");
                    }
                });
    }

    private void keep(Assignment assignment, Optional<LeaderLease.LeaseHandle> held, Runnable then) {
        host.stateFile()
                .write(
                        PersistedState.NONE
                                .withAccepted(assignment.epoch())
                                .withAssignment(Optional.of(assignment))
                                .withLease(held),
                        agent,
                        saved -> {
                            if (saved) {
                                files.takenOver();
                                host.watchdog().startAtRest();
                                then.run();
                            } else {
                                agent.kill("cannot write its state file");
                            }
                        });
    }
}
