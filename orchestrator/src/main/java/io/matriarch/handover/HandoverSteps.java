package io.matriarch.handover;

import io.matriarch.cluster.Assignments;
import io.matriarch.cluster.HandoverProgress.Outcome;
import io.matriarch.cluster.HandoverWork;
import io.matriarch.handover.HostSurvey.Patroni;
import io.matriarch.json.ProtocolJson;
import io.matriarch.lease.EtcdCaller;
import io.matriarch.node.NodeProfile;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.agent.TakeoverPlan;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.event.HandoverKind;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.secret.SystemPasswords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What each step of a handover does on the hosts. A step depends only on the state and the hosts, so any orchestrator can repeat it. */
public final class HandoverSteps implements HandoverWork {

    /**
     * For {@code adopted/release.json}.
     *
     * @param userSlots the primary's slots that are not a member's
     */
    record Changes(String system, SortedMap<String, String> parameters, List<String> userSlots, boolean synchronous) {}

    private final Hosts hosts;
    private final EtcdCaller.Source etcd;
    private final SecretStore secrets;

    /** A restarted actor may ask while the step of its predecessor is still running. */
    private final Map<ClusterName, Lock> locks = new ConcurrentHashMap<>();

    public HandoverSteps(HandoverHosts remote, EtcdCaller.Source etcd, SecretStore secrets, Executor threads) {
        this.hosts = new Hosts(remote, threads);
        this.etcd = etcd;
        this.secrets = secrets;
    }

    @Override
    public void perform(ClusterState state, Consumer<Outcome> done) {
        hosts.threads().execute(() -> done.accept(outcome(state)));
    }

    private Outcome outcome(ClusterState state) {
        var lock = locks.computeIfAbsent(state.name(), _ -> new ReentrantLock());
        lock.lock();
        try {
            return step(state);
        } catch (HandoverFailure failure) {
            return new Outcome.Failed(String.valueOf(failure.getMessage()));
        } catch (RuntimeException unexpected) {
            // The end of a thread: the actor would wait for ever.
            return new Outcome.Failed("unexpected: " + unexpected);
        } finally {
            lock.unlock();
        }
    }

    private Outcome step(ClusterState state) {
        var handover = state.handover().orElseThrow();
        var all = Hosts.of(state);
        switch (handover.step()) {
            case INSTALL -> install(all);
            case PAUSE_PATRONI -> hosts.run(all.getFirst(), "pause-patroni");
            case VERIFY -> {
                return verify(state);
            }
            case PREPARE -> prepare(state);
            // The primary first, or the standbys would copy its slots again.
            case DROP_SLOTS -> primaryFirst(state).forEach(host -> hosts.run(host, "drop-former-slots"));
            case UNDO -> hosts.run(all.getFirst(), "undo-pause");
            case STOP_AGENTS -> stopAgents(state, handover.kind());
            case RESTORE_PATRONI -> restorePatroni(state);
            case START_PATRONI -> primaryFirst(state).forEach(host -> hosts.run(host, "start-patroni"));
            case RESUME_PATRONI -> resumePatroni(state);
            case START_STANDBY_AGENTS, START_PRIMARY_AGENT, MOVE_STANDBY, MANAGE_PRIMARY, SUSPEND ->
                throw new IllegalStateException(handover.step() + " is the agents' work");
        }
        return new Outcome.Done();
    }

    /** Uploads one at a time: hosts may share a file system, and then the second needs none. */
    private void install(List<NodeProfile> all) {
        hosts.each(all, host -> hosts.run(host, "save"));
        all.forEach(hosts.remote()::installAgent);
    }

    /** Patroni may have failed over since the command was accepted; now that it is paused it cannot. */
    private Outcome verify(ClusterState state) {
        var survey = hosts.survey(Hosts.of(state));
        var spec = new ClusterSpec(
                state.name(),
                state.settings(),
                state.instances().values().stream().map(InstanceState::spec).toList());
        var passwords = new TreeMap<String, Secret>();
        secrets.get(state.name(), SystemPasswords.REPLICATOR)
                .ifPresent(password -> passwords.put(SystemPasswords.REPLICATOR, password));
        HandoverFailure.throwIfAny(AdoptionObstacles.of(spec, survey, passwords));
        if (survey.patroni().isPresent() != isFromPatroni(state)) {
            return new Outcome.Failed("Patroni was started or stopped during the adoption");
        }
        var primary = survey.primary();
        return new Outcome.Found(
                primary.instance(),
                new SystemIdentifier(primary.server().system()),
                new Timeline(primary.server().timeline()));
    }

    private void prepare(ClusterState state) {
        var survey = hosts.survey(Hosts.of(state));
        if (!state.isLedBy(survey.primary().instance())) {
            throw new HandoverFailure(List.of(survey.primary().instance()
                    + " was promoted during the adoption; release the cluster and adopt it again"));
        }
        var names = survey.namesInTransition(state.standbys(), state.epoch());
        hosts.each(Hosts.of(state), host -> {
            var plan =
                    new TakeoverPlan(Assignments.of(state, host.instance()).orElseThrow(), names, isFromPatroni(state));
            hosts.remote().storeScript(host, "takeover.sh");
            hosts.remote().store(host, "takeover.json", ProtocolJson.write(plan));
            hosts.remote().run(host, "prepare", survey.formerSlots());
        });
    }

    /** The standbys first: once they have no agent, nothing can be promoted when the leader key goes. */
    private void stopAgents(ClusterState state, HandoverKind kind) {
        hosts.each(standbys(state), host -> hosts.run(host, "stop-agent"));
        hosts.run(primary(state), "stop-agent");
        ClusterKeys.of(etcd, state.name(), state.settings()).deleteLeaderAndMembers();
        // Nothing is going to advance the standbys' copies of these, so they would retain WAL for ever.
        var copies = new ArrayList<>(userSlots(state));
        if (kind == HandoverKind.TO_PATRONI) {
            copies.removeIf(saved(primary(state)).dynamic().path("slots")::has);
        }
        hosts.each(Hosts.of(state), host -> hosts.run(host, "leave-alone"));
        hosts.each(standbys(state), host -> hosts.remote().run(host, "drop-slots", copies));
    }

    private void restorePatroni(ClusterState state) {
        var primary = primary(state);
        var userSlots = new ArrayList<>(userSlots(state));
        userSlots.removeAll(patroniSlots(Hosts.of(state)));
        var changes = new Changes(
                state.system().orElseThrow().value(), state.settings().parameters(), userSlots, state.isQuorum());
        hosts.remote().store(primary, "release.json", ProtocolJson.write(changes));
        var arguments =
                new ArrayList<>(List.of(Boolean.toString(state.rotation().isPresent())));
        // Patroni creates them only in its next cycle, and synchronous commits would wait for that.
        arguments.addAll(patroniSlots(standbys(state)));
        hosts.remote().run(primary, "restore-primary", arguments);
        hosts.each(Hosts.of(state), host -> hosts.run(host, "restore"));
    }

    private void resumePatroni(ClusterState state) {
        var ours = new ArrayList<>(memberSlots(state));
        ours.removeAll(patroniSlots(Hosts.of(state)));
        hosts.each(Hosts.of(state), host -> hosts.remote().run(host, "drop-slots", ours));
        hosts.run(primary(state), "resume-patroni");
    }

    private List<String> userSlots(ClusterState state) {
        return HostSurvey.values(hosts.run(primary(state), "list-slots"), "slot")
                .filter(name -> !memberSlots(state).contains(name))
                .toList();
    }

    private static List<String> memberSlots(ClusterState state) {
        return state.instances().keySet().stream().map(id -> id.slotName()).toList();
    }

    private List<String> patroniSlots(List<NodeProfile> members) {
        return hosts.map(members, this::saved).stream()
                .filter(patroni ->
                        patroni.dynamic().path("postgresql").path("use_slots").asBoolean(true))
                .map(Patroni::slot)
                .toList();
    }

    private Patroni saved(NodeProfile host) {
        return Patroni.in(hosts.run(host, "saved-patroni"))
                .orElseThrow(() -> new HandoverFailure(List.of(host.address() + ": adopted/patroni.json is missing")));
    }

    private static boolean isFromPatroni(ClusterState state) {
        return state.handover().orElseThrow().kind() == HandoverKind.FROM_PATRONI;
    }

    private static List<NodeProfile> primaryFirst(ClusterState state) {
        return Stream.concat(Stream.of(primary(state)), standbys(state).stream())
                .toList();
    }

    private static NodeProfile primary(ClusterState state) {
        return Hosts.of(state).stream()
                .filter(host -> state.isLedBy(host.instance()))
                .findFirst()
                .orElseThrow();
    }

    private static List<NodeProfile> standbys(ClusterState state) {
        return Hosts.of(state).stream()
                .filter(host -> !state.isLedBy(host.instance()))
                .toList();
    }
}
