package io.matriarch.agent;

import io.matriarch.agent.internal.shell.Failures;
import io.matriarch.agent.logs.LogShipper;
import io.matriarch.agent.postgres.ExtensionInstaller;
import io.matriarch.agent.sidecar.AddressKeeper;
import io.matriarch.agent.sidecar.AddressKeeper.Wish;
import io.matriarch.agent.sidecar.HostAddress;
import io.matriarch.agent.sidecar.PoolerExporter;
import io.matriarch.agent.sidecar.SidecarKeeper;
import io.matriarch.agent.sidecar.Situation;
import io.matriarch.agent.sidecar.Troubles;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Member;
import java.util.function.Consumer;

/** Everything around PostgreSQL on this node, which follows from what the agent knows. */
record Around(
        SidecarKeeper sidecars,
        AddressKeeper address,
        PoolerExporter poolers,
        LogShipper logs,
        ExtensionInstaller extensions,
        EtcdUpkeep etcd,
        Callbacks callbacks,
        Troubles troubles) {

    /** From now on {@code ear} hears what is wrong around PostgreSQL, each time that it changes, and of software that has come. */
    void begin(Consumer<Input> ear) {
        troubles.begin(wrong -> ear.accept(new Input.Surrounded(wrong)));
        extensions.begin(() -> ear.accept(new Input.Supplied()));
        etcd.start();
    }

    /** Called by the agent's loop after each step, so nothing here may block. */
    void consider(AgentState state, Failures failures) {
        var config = state.config();
        failures.isolate("log shipping", () -> logs.consider(config));
        failures.isolate("the callbacks", () -> callbacks.consider(state));
        failures.isolate(
                "the upkeep of etcd",
                () -> etcd.consider(config.settings(), state.pledge().isToLead()));
        if (!failures.isolate("the virtual IP", () -> considerAddress(state))) {
            address.withdraw();
        }
    }

    /** Called for each step, outside the loop. */
    void considerSidecars(AgentState state, long nowNanos) {
        var config = state.config();
        state.server().seen().supplies().space().ifPresent(disks -> sidecars.considerReadOnly(disks.refusesWrites()));
        var clients = new SiteClients(state);
        if (sidecars.hasBegun() || !(mayFindItselfLeading(state) || clients.areUndecided())) {
            sidecars.consider(new Situation(
                    config,
                    state.leader(),
                    state.isBetweenLeaders() || clients.areHeld(),
                    Member.statusIn(config).map(_ -> false).or(() -> state.serverAwayAt(nowNanos)),
                    state.isToRest(),
                    clients.target()));
        }
    }

    private void considerAddress(AgentState state) {
        var config = state.config();
        var clients = new SiteClients(state);
        config.settings()
                .around()
                .virtualAddress()
                .ifPresentOrElse(
                        spec -> address.consider(Wish.of(
                                HostAddress.of(spec, config.address()),
                                config.lease(),
                                config.settings().rpoBytes() == 0,
                                state.lastReport()
                                        .filter(report ->
                                                report.servesWrites() || clients.needsVirtualIp(spec.address()))
                                        .flatMap(AgentReport::heldEpoch))),
                        address::withdraw);
    }

    /**
     * Whether a new agent has yet to confirm that the server left running is still the leader. Until then the sidecars keep their
     * configuration: one without a leader has no databases, and PgBouncer would serve no client.
     */
    private static boolean mayFindItselfLeading(AgentState state) {
        return state.pledge().isToLead()
                && state.leader().isEmpty()
                && !state.server().isDown();
    }
}
