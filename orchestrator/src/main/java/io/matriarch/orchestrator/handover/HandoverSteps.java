package io.matriarch.orchestrator.handover;

import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.handover.HandoverProgress.Outcome;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.cluster.HandoverWork;
import io.matriarch.orchestrator.handover.HostSurvey.Patroni;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.TakeoverPlan;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What each step of a handover does on the hosts. A step depends only on the state and the hosts, so any orchestrator can repeat it. */
public final class HandoverSteps implements HandoverWork {

    /**
     * For {@code adopted/release.json}.
     *
     * @param userSlots the primary's slots that are not a member's
     */
    record Changes(
            String system,
            SortedMap<String, String> parameters,
            List<String> userSlots,
            boolean synchronous,
            Optional<Boolean> strict,
            Optional<Integer> nodeCount,
            Optional<SortedMap<String, Object>> upstream) {}

    private final ParallelHosts hosts;
    private final EtcdCaller.Source etcd;
    private final SecretStore secrets;

    /** A restarted actor may ask while the step of its predecessor is still running. */
    private final Map<ClusterName, Lock> locks = new ConcurrentHashMap<>();

    public HandoverSteps(HandoverHosts remote, EtcdCaller.Source etcd, SecretStore secrets, Executor threads) {
        this.hosts = new ParallelHosts(remote, threads);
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
            return failed(state, String.valueOf(failure.getMessage()));
        } catch (RuntimeException unexpected) {
            // An uncaught exception would leave the actor waiting for ever.
            return new Outcome.Failed("unexpected: " + unexpected);
        } finally {
            lock.unlock();
        }
    }

    /** Finds out which members a release may have to do without. */
    private Outcome failed(ClusterState state, String why) {
        var handover = state.handover().orElseThrow();
        if (handover.step() == HandoverStep.UNDO || handover.kind().adopts()) {
            return new Outcome.Failed(why);
        }
        // Once Patroni may have been resumed, another server may be the primary.
        if (handover.step() != HandoverStep.RESUME_PATRONI) {
            startCrashedServers(state);
        }
        var answering = hosts.succeeding(members(state), "probe");
        var lost = members(state).stream()
                .filter(host -> !answering.contains(host))
                .map(NodeProfile::instance)
                .toList();
        return lost.isEmpty() ? new Outcome.Failed(why) : new Outcome.Lost(lost, why);
    }

    /** An operator may have promoted a standby by hand, so the primary starts only if every other member is seen to be a standby. */
    private void startCrashedServers(ClusterState state) {
        var others = ParallelHosts.of(state).stream()
                .filter(host -> !state.isLedBy(host.instance()))
                .toList();
        var standbys = hosts.succeeding(others, "is-standby");
        hosts.succeeding(
                members(state).stream()
                        .filter(host ->
                                state.isLedBy(host.instance()) ? standbys.containsAll(others) : standbys.contains(host))
                        .toList(),
                "start-if-stopped");
    }

    private Outcome step(ClusterState state) {
        var handover = state.handover().orElseThrow();
        var all = ParallelHosts.of(state);
        switch (handover.step()) {
            case INSTALL -> install(all);
            case PAUSE_PATRONI -> hosts.run(all.getFirst(), "pause-patroni");
            case VERIFY -> {
                return verify(state);
            }
            case PREPARE -> prepare(state);
            case DROP_SLOTS -> dropFormerSlots(state);
            case UNDO -> undo(state, all);
            case STOP_AGENTS -> {
                return stopAgents(state, handover);
            }
            case RESTORE_PATRONI -> restorePatroni(state);
            case START_PATRONI ->
                primaryFirst(state)
                        .forEach(host -> hosts.remote()
                                .run(
                                        host,
                                        hasPrimary(state) ? "start-patroni" : "start-patroni-without-primary",
                                        state.isStandby() && state.isLedBy(host.instance())
                                                ? List.of("leader")
                                                : List.of()));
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
        var survey = hosts.survey(ParallelHosts.of(state));
        var spec = new ClusterSpec(
                state.name(),
                state.settings(),
                state.instances().values().stream().map(InstanceState::spec).toList());
        var passwords = new TreeMap<String, Secret>();
        new SecretRevisions(secrets)
                .view(state.name(), state.settings())
                .get(SystemPasswords.REPLICATOR)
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
        var survey = hosts.survey(ParallelHosts.of(state));
        if (!state.isLedBy(survey.primary().instance())) {
            throw new HandoverFailure(List.of(survey.primary().instance()
                    + " was promoted during the adoption; release the cluster and adopt it again"));
        }
        var names = survey.namesInTransition(state.standbys(), state.epoch());
        hosts.each(ParallelHosts.of(state), host -> {
            var plan =
                    new TakeoverPlan(Assignments.of(state, host.instance()).orElseThrow(), names, isFromPatroni(state));
            hosts.remote().storeScript(host, "takeover.sh");
            hosts.remote().store(host, "takeover.json", ProtocolJson.write(plan));
            hosts.remote().run(host, "prepare", survey.formerSlots());
        });
    }

    /** The primary first, or the standbys would copy its slots again. A lost standby is not waited for. */
    private void dropFormerSlots(ClusterState state) {
        var answering = hosts.succeeding(standbys(state), "probe");
        hosts.run(first(state), "drop-former-slots");
        hosts.each(answering, host -> hosts.run(host, "drop-former-slots"));
    }

    /** Patroni's pause is in its DCS, so any host can end it. A primary that is cut off does not hear of that, and would not stop. */
    private void undo(ClusterState state, List<NodeProfile> all) {
        var answering = hosts.succeeding(all, "undo-prepare");
        if (isFromPatroni(state)
                && state.settings().databaseSettings().upstream().isEmpty()
                && answering.size() < all.size()
                && hosts.succeeding(answering, "is-standby").containsAll(answering)) {
            throw new HandoverFailure(
                    List.of("the primary is unreachable, and Patroni could promote a second one if it were resumed"));
        }
        hosts.onAny(answering.isEmpty() ? all : answering, "undo-pause");
    }

    /**
     * The standbys first: once they have no agent, nothing can be promoted when the leader key goes. Until the primary's agent is stopped, its
     * lease fences it, so Matriarch can still take the cluster back and fail over.
     */
    private Outcome stopAgents(ClusterState state, Handover handover) {
        // An earlier release marks no attempt as final, but deletes the leader key.
        var mayGoBack = handover.followsSuspension()
                && ClusterKeys.of(etcd, state.name(), state.settings()).leader().isPresent();
        var keepKeys = new ArrayList<InstanceId>();
        hosts.map(standbys(state), host -> Optional.of(host.instance()).filter(_ -> stopAgent(host, handover.kind())))
                .forEach(id -> id.ifPresent(keepKeys::add));
        if (mayGoBack && hosts.succeeding(List.of(first(state)), "probe").isEmpty() && isReversible(standbys(state))) {
            hosts.each(standbys(state), host -> hosts.run(host, "allow-agent"));
            return new Outcome.Undone(first(state).instance() + " is unreachable, or its PostgreSQL has stopped");
        }
        // Tells another orchestrator that repeats this step that the primary may have no agent.
        hosts.each(standbys(state), host -> hosts.run(host, "make-release-final"));
        if (stopAgent(first(state), handover.kind())) {
            keepKeys.add(first(state).instance());
        }
        var names = MemberNames.of(state.settings());
        // Keys are deleted by prefix: that of db1 is left to expire if that of db10 has to stay.
        var others = state.instances().keySet().stream()
                .map(names::nameOf)
                .filter(name -> keepKeys.stream().map(names::nameOf).noneMatch(kept -> kept.startsWith(name)))
                .toList();
        ClusterKeys.of(etcd, state.name(), state.settings())
                .delete(keepKeys.stream().noneMatch(state::isLedBy), keepKeys.isEmpty() ? List.of("") : others);
        leaveServers(state, handover.kind());
        return new Outcome.Done();
    }

    private boolean isReversible(List<NodeProfile> standbys) {
        return !standbys.isEmpty()
                && hosts.succeeding(standbys, "is-release-reversible").containsAll(standbys);
    }

    /** Returns whether Patroni or its stand-in has the member's keys in etcd now. */
    private boolean stopAgent(NodeProfile host, HandoverKind kind) {
        if (kind != HandoverKind.TO_PATRONI) {
            hosts.run(host, "stop-agent");
            return false;
        }
        hosts.remote().storeStandIn(host);
        return hosts.remote().run(host, "stop-agent", List.of("stand-in")).contains("keys kept");
    }

    /** Whether its commits must not wait for a lost standby. Without Matriarch and Patroni, nothing takes one out of the synchronous set. */
    static boolean cannotStaySynchronous(ClusterState state) {
        return state.isQuorum() && !SyncPolicy.of(state.settings()).strict();
    }

    private void leaveServers(ClusterState state, HandoverKind kind) {
        // Nothing is going to advance the standbys' copies of these, so they would retain WAL for ever.
        var copies = new ArrayList<>(userSlots(state));
        if (kind == HandoverKind.TO_PATRONI) {
            copies.removeIf(saved(first(state)).dynamic().path("slots")::has);
        }
        var endsQuorumMode = kind == HandoverKind.TO_REPLICATION && cannotStaySynchronous(state);
        var mode = endsQuorumMode ? List.of("async") : List.<String>of();
        hosts.each(members(state), host -> hosts.remote().run(host, "leave-alone", mode));
        if (hasPrimary(state)) {
            hosts.each(standbys(state), host -> hosts.remote().run(host, "drop-slots", copies));
        }
    }

    private void restorePatroni(ClusterState state) {
        var primary = first(state);
        var userSlots = new ArrayList<>(userSlots(state));
        userSlots.removeAll(patroniSlots(members(state)));
        var settings = state.settings();
        var parameters = new TreeMap<>(settings.parameters());
        parameters.computeIfPresent(
                ClusterSurvey.AWAITED_SLOTS,
                (_, slots) -> ClusterSurvey.renamed(
                        slots,
                        members(state).stream()
                                .collect(Collectors.toMap(
                                        host -> host.instance().slotName(),
                                        host -> saved(host).slot()))));
        var changes = new Changes(
                state.system().orElseThrow().value(),
                parameters,
                userSlots,
                state.isQuorum(),
                Optional.of(SyncPolicy.of(settings).strict()),
                settings.value(NamedSetting.SYNC_NODE_COUNT),
                state.upstream().map(upstream -> standbyCluster(upstream, settings)));
        hosts.remote().store(primary, "release.json", ProtocolJson.write(changes));
        var arguments =
                new ArrayList<>(List.of(Boolean.toString(state.rotation().isPresent() && !state.isStandby())));
        // Patroni creates them only in its next cycle, and synchronous commits would wait for that.
        arguments.addAll(patroniSlots(standbys(state)));
        hosts.remote().run(primary, hasPrimary(state) ? "restore-primary" : "reset-patroni", arguments);
        hosts.each(members(state), host -> hosts.run(host, "restore"));
    }

    /** Patroni's {@code standby_cluster}; an empty value removes its key. */
    private static SortedMap<String, Object> standbyCluster(UpstreamSpec upstream, ClusterSettings settings) {
        var keys = new TreeMap<String, Object>();
        keys.put("host", upstream.address().value());
        keys.put("port", upstream.port());
        keys.put(
                "primary_slot_name",
                settings.declared(NamedSetting.UPSTREAM_SLOT).orElse(""));
        keys.put(
                "recovery_min_apply_delay",
                upstream.delay().map(delay -> delay.toMillis() + "ms").orElse(""));
        return keys;
    }

    private void resumePatroni(ClusterState state) {
        var ours = new ArrayList<>(memberSlots(state));
        ours.removeAll(patroniSlots(members(state)));
        // A server that is seen to be stopped cannot become a second primary, so it is left to Patroni.
        var stopped = hosts.succeeding(members(state), "is-stopped");
        var running = primaryFirst(state).stream()
                .filter(host -> !stopped.contains(host))
                .toList();
        hosts.each(running, host -> hosts.remote().run(host, "drop-slots", ours));
        hosts.run(running.isEmpty() ? first(state) : running.getFirst(), "resume-patroni");
    }

    private List<String> userSlots(ClusterState state) {
        return HostSurvey.values(hosts.run(first(state), "list-slots"), "slot")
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

    /** All but those that a release has left out. */
    private static List<NodeProfile> members(ClusterState state) {
        var handover = state.handover().orElseThrow();
        return ParallelHosts.of(state).stream()
                .filter(host -> handover.kind().adopts() || !handover.moved().contains(host.instance()))
                .toList();
    }

    private static List<NodeProfile> primaryFirst(ClusterState state) {
        return members(state).stream()
                .sorted(Comparator.comparing(host -> !state.isLedBy(host.instance())))
                .toList();
    }

    /** The primary, or a standby if that is left out. */
    private static NodeProfile first(ClusterState state) {
        return primaryFirst(state).getFirst();
    }

    private static boolean hasPrimary(ClusterState state) {
        return state.isLedBy(first(state).instance());
    }

    private static List<NodeProfile> standbys(ClusterState state) {
        return members(state).stream()
                .filter(host -> !state.isLedBy(host.instance()))
                .toList();
    }
}
