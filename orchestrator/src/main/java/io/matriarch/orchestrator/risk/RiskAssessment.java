package io.matriarch.orchestrator.risk;

import io.matriarch.agent.access.LostAccess;
import io.matriarch.agent.access.PublishedPasswords;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.service.PoolLimits;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.explain.DecisionReport;
import io.matriarch.orchestrator.explain.Forecast;
import io.matriarch.orchestrator.explain.JsonValues;
import io.matriarch.orchestrator.explain.PolicyOutcome;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Observed;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.leadership.SynchronousReads;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.ClosedPrimary;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.DeadlineWaiver;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Works out the {@link Risk} of a cluster from its actor's view. */
public final class RiskAssessment {

    /** Acquiring the leader key, the promotion and the first write, with no WAL left to replay. */
    private static final Duration PROMOTION = Duration.ofMillis(300);

    /** Standbys that keep up differ by the commits that are on their way, so any of them may be ahead at the failure. */
    private static final long IN_TRANSIT_BYTES = 64 << 10;

    /** The conditions that are findings under their own code. */
    private static final List<Condition.Code> OWN_FINDINGS = List.of(
            Condition.Code.SLOT_LOST,
            Condition.Code.SLOT_NEARLY_LOST,
            Condition.Code.SLOT_RETAINS_WAL,
            Condition.Code.SLOT_HOLDS_VACUUM,
            Condition.Code.CONSUMER_AHEAD,
            Condition.Code.CONSUMER_STOPPED,
            Condition.Code.CONSUMER_UNVERIFIED,
            Condition.Code.SUBSCRIPTION_BEHIND);

    private final ClusterView view;
    private final ClusterState state;
    private final LiveInputs live;
    private final Forecast forecast;
    private final List<Risk.Finding> findings = new ArrayList<>();

    private RiskAssessment(ClusterView view, LiveInputs live) {
        this.view = view;
        this.state = view.state();
        this.live = live;
        this.forecast = new Forecast(state, live);
    }

    public static Risk of(ClusterView view) {
        var state = view.state();
        if (state.lifecycle() != Lifecycle.MANAGED || state.leader().isEmpty()) {
            return Risk.unknown(
                    state.name(),
                    state.lifecycle() == Lifecycle.MANAGED ? "it has no primary yet" : "it is being removed");
        }
        if (state.change().isPresent()) {
            var unknown = Risk.unknown(state.name(), "a leader change is in progress");
            return view.live()
                    .flatMap(live -> CommitRisk.of(state, live))
                    .map(unknown::despite)
                    .orElse(unknown);
        }
        return view.live()
                .filter(live -> state.suspicion().isPresent()
                        || live.observed()
                                .node(state.leader().get().instance())
                                .flatMap(Observed.Node::report)
                                .isPresent())
                .map(live -> new RiskAssessment(view, live).assess())
                .orElseGet(() ->
                        Risk.unknown(state.name(), "the primary's agent has not reported to this orchestrator yet"));
    }

    private Risk assess() {
        var ruling = forecast.afterHostLoss();
        var primary = state.leader().orElseThrow().instance();
        CommitRisk.of(state, live).ifPresent(findings::add);
        findClosedPort(primary);
        findMissingAgent(primary);
        findObstacles(ruling, primary);
        findLonePrimary(primary);
        findConditions();
        findDrainedHosts();
        var successor = ruling.target().filter(_ -> !state.isOutdated());
        var outage = successor.map(next -> outage(next).plus(untilAlone(ruling, primary)));
        successor.ifPresent(next -> findDrawbacks(ruling, primary, next));
        new ZoneRisk(state, forecast).finding(successor.isPresent()).ifPresent(findings::add);
        findings.addAll(LinkRisk.of(view.context(live.at())));
        findings.addAll(BackupRisk.of(view, live.at()));
        var observed = RecordedObservations.restore(live.observed());
        var durability = DurabilityRisk.of(state, observed.node(primary));
        findings.addAll(durability.findings());
        var integrity = new IntegrityRisk(state, observed, live.at());
        findings.addAll(integrity.findings());
        live.ages().ifPresent(ages -> findings.addAll(AgeRisk.of(primary, ages)));
        live.disks().ifPresent(disks -> findings.addAll(DiskRisk.of(disks)));
        PoolLimits.of(state.settings())
                .filter(PoolLimits::isInForce)
                .flatMap(PoolLimits::excess)
                .ifPresent(text -> findings.add(Risk.Finding.warning("pools-exceed-connections", text)));
        live.conditionsOf(primary).stream()
                .filter(condition -> condition.subject().equals(PublishedPasswords.SUBJECT))
                .forEach(condition -> findings.add(Risk.Finding.warning("published-password", condition.message())));
        SynchronousReads.staleServices(
                        state.settings(),
                        state.instances().values().stream()
                                .map(InstanceState::spec)
                                .toList())
                .forEach(text -> findings.add(Risk.Finding.warning("stale-reads", text)));
        ChangedDefaults.waiting(state).forEach(text -> findings.add(Risk.Finding.warning("default-waiting", text)));
        live.site().flatMap(site -> SiteRisk.of(state.name(), site)).ifPresent(findings::add);
        findings.sort(Comparator.comparing(finding -> !finding.prevents()));
        var loss = successor.map(_ -> ruling.loss().orElse(PossibleLoss.NONE));
        return new Risk(
                state.name().value(),
                findings.isEmpty() ? "ok" : findings.getFirst().severity(),
                Optional.of(primary.value()),
                successor.map(InstanceId::value),
                ties(ruling),
                outage.map(JsonValues::seconds),
                loss.map(PossibleLoss::knownBytes),
                loss.flatMap(PossibleLoss::atMostBytes).filter(_ -> durability.isBounded()),
                Optional.of(state.settings().rto().toSeconds()),
                Optional.of(state.settings().rpoBytes()),
                List.copyOf(findings),
                DecisionReport.of(Optional.empty(), ruling, live.at(), Optional.of(live.observed()))
                        .candidates(),
                integrity.proof(),
                live.site().map(SiteSummary::of),
                Optional.of(durability.notes()).filter(notes -> !notes.isEmpty()),
                BackupCopies.of(view, live.at()));
    }

    private void findConditions() {
        for (var id : state.instances().keySet()) {
            live.conditionsOf(id).stream()
                    .filter(one -> one.isFault() && !one.is(Condition.Code.ACCESS_RULE_BYPASSED))
                    .forEach(one -> findings.add(Risk.Finding.warning(
                            OWN_FINDINGS.stream().anyMatch(one::is) ? one.code() : "condition",
                            id + ": " + one.message())));
        }
        var roles = AccessNotices.bypassing(state, AccessNotices.reported(live));
        if (!roles.isEmpty()) {
            findings.add(Risk.Finding.critical(
                    "access-rule-bypassed",
                    "PgBouncer admits logins that the access rules refuse: %s; `matriarch apply` closes that"
                            .formatted(LostAccess.list(roles))));
        }
    }

    /** Uses the record in etcd, because the primary commits alone only once that is written. */
    private void findLonePrimary(InstanceId primary) {
        var set = forecast.observed()
                .standbysOf(state.leader().orElseThrow().epoch())
                .map(stored -> stored.record().current())
                .orElse(state.standbys());
        if (state.isQuorum()
                && !SyncPolicy.of(state.settings()).strict()
                && state.instances().size() > 1
                && set.isEmpty()) {
            findings.add(Risk.Finding.critical(
                    "primary-alone",
                    "%s commits without a synchronous standby: new commits may be on its host only, and no automatic failover happens until a standby has caught up; see `matriarch list %s`"
                            .formatted(primary, state.name())));
        }
    }

    private void findDrainedHosts() {
        state.instances().values().stream()
                .filter(member -> !state.isLedBy(member.id())
                        && member.hostOrNone()
                                .work()
                                .filter(work -> work.phase() == HostWork.Phase.DRAINED && work.awaitsOperator())
                                .isPresent())
                .forEach(member -> findings.add(Risk.Finding.warning(
                        "host-drained",
                        "%1$s is drained: its replication slot keeps WAL, and holds VACUUM back on the primary, until `matriarch host undrain %1$s` or `matriarch remove %2$s %1$s`"
                                .formatted(member.id(), state.name()))));
    }

    private void findMissingAgent(InstanceId primary) {
        var node = forecast.observed().node(primary);
        var isAbsent = node.currentReport().isEmpty();
        var hasEnded = node.changes().fencedSinceReport()
                || node.postgres().filter(PostgresReport::isStopped).isPresent();
        var commitsAlone = state.instances().size() > 1
                && forecast.observed()
                        .key()
                        .standbys()
                        .filter(stored -> stored.record().inForce().stream().anyMatch(StandbySet::isEmpty))
                        .isPresent();
        if (isAbsent && !hasEnded && !commitsAlone && DeadlineWaiver.isAllowed(state)) {
            findings.add(Risk.Finding.warning(
                    "primary-without-agent",
                    "the agent of %s does not report, and the primary may run on without it: nothing then restarts PostgreSQL or the sidecars, or changes the synchronous standbys; see `matriarch list %s`"
                            .formatted(primary, state.name())));
        }
    }

    private void findClosedPort(InstanceId primary) {
        var witnesses = state.instances().keySet().stream()
                .flatMap(id -> ClosedPrimary.in(live.conditionsOf(id), primary).stream())
                .count();
        var standbys = state.instances().keySet().stream()
                .filter(id ->
                        live.replication().stream().anyMatch(link -> StandbyName.isOf(id, link.applicationName())))
                .count();
        if (witnesses > 0 && witnesses >= standbys) {
            findings.add(Risk.Finding.critical(
                    "primary-closed",
                    "no standby can open a new connection to %s, so probably no client can; check its firewall, or run `matriarch switchover %s`"
                            .formatted(primary, state.name())));
        }
    }

    private void findObstacles(PolicyOutcome ruling, InstanceId primary) {
        if (state.suspicion().isPresent()) {
            findings.add(Risk.Finding.critical(
                    "primary-suspected",
                    "%s is suspected to have failed; see `matriarch explain %s`".formatted(primary, state.name())));
        }
        if (state.isOutdated()) {
            findings.add(Risk.Finding.critical(
                    "journal-outdated", "automatic failover is suspended until you run `matriarch apply`"));
        }
        if (ruling.target().isPresent()) {
            return;
        }
        var etcd = live.observed().key().error();
        if (state.instances().size() == 1) {
            findings.add(Risk.Finding.warning("no-standby", "the cluster has no standby"));
        } else if (state.paused()) {
            findings.add(Risk.Finding.critical("paused", ruling.reason()));
        } else if (etcd.isEmpty()) {
            var code = ruling.code()
                    .map(word -> word.equals("too-few-pledges") ? "no-quorum" : word)
                    .orElse("no-candidate");
            findings.add(Risk.Finding.critical(
                    code,
                    code.equals("lag-on-record")
                            ? "%s has recorded in etcd that its standbys may lag by more than pg_rpo, so an automatic failover would be refused"
                                    .formatted(primary)
                            : ruling.reason()));
        }
        etcd.ifPresent(why -> findings.add(Risk.Finding.critical(
                "etcd-unreachable", "etcd is unreachable, so no standby could acquire the leader key: " + why)));
    }

    private void findDrawbacks(PolicyOutcome ruling, InstanceId primary, InstanceId successor) {
        var node = forecast.observed().node(successor);
        node.report()
                .filter(AgentReport::cannotBePromoted)
                .flatMap(AgentReport::ailment)
                .ifPresent(condition -> findings.add(
                        condition == AgentReport.HealthCondition.OUT_OF_REACH_OF_ETCD
                                ? Risk.Finding.critical(
                                        "successor-without-etcd",
                                        "%s would be chosen, but cannot reach etcd".formatted(successor))
                                : Risk.Finding.warning(
                                        "successor-behind",
                                        "%s would be chosen, but its %s".formatted(successor, condition.words()))));
        if (lacksStandbys(ruling, primary) && SyncPolicy.of(state.settings()).strict()) {
            findings.add(Risk.Finding.warning(
                    "writes-would-wait",
                    "%s would have too few synchronous standbys: commits would wait until %s or another standby is back"
                            .formatted(successor, primary)));
        }
        var slots = lostSlots(forecast.observed(), primary, successor);
        if (!slots.isEmpty()) {
            findings.add(Risk.Finding.warning("slots-not-ready", slotsSentence(slots, successor)));
        }
        if (outage(successor).compareTo(state.settings().rto()) > 0) {
            findings.add(Risk.Finding.warning(
                    "rto-at-risk",
                    "%s has so much WAL to replay that the outage would exceed pg_rto".formatted(successor)));
        }
    }

    private static List<String> lostSlots(Observations observed, InstanceId primary, InstanceId successor) {
        var ready = slots(observed, successor);
        return slots(observed, primary).stream()
                .filter(name -> !ready.contains(name))
                .toList();
    }

    private static String slotsSentence(List<String> slots, InstanceId successor) {
        return "these replication slots are not ready on %s and would be lost: %s"
                .formatted(successor, String.join(", ", slots));
    }

    private static List<String> slots(Observations observed, InstanceId instance) {
        return observed.node(instance)
                .postgres()
                .map(server -> server.userSlots().ready())
                .orElse(List.of());
    }

    private boolean lacksStandbys(PolicyOutcome ruling, InstanceId primary) {
        return ruling.standbys()
                .filter(set -> set.count(streaming(primary)) < set.acknowledgements())
                .isPresent();
    }

    /** With {@code pg_sync_strict: false}, how long a new primary waits for a standby before it goes on without one. */
    private Duration untilAlone(PolicyOutcome ruling, InstanceId primary) {
        return lacksStandbys(ruling, primary)
                        && !SyncPolicy.of(state.settings()).strict()
                ? Timings.of(state.settings()).silence().multipliedBy(2)
                : Duration.ZERO;
    }

    private List<InstanceId> streaming(InstanceId primary) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(primary))
                .filter(id -> forecast.observed().node(id).isAttached()
                        && forecast.observed().node(id).isRunningStandby())
                .toList();
    }

    /** The successor goes on replaying while the old primary is being fenced; its backlog is counted in seconds of replay. */
    private Duration outage(InstanceId successor) {
        var replay = Duration.ofSeconds(forecast.observed().node(successor).backlog());
        return Collections.max(List.of(forecast.untilFenced(), replay)).plus(PROMOTION);
    }

    private List<String> ties(PolicyOutcome ruling) {
        var lag = ruling.candidates().stream()
                .filter(verdict -> verdict.verdict() == CandidateVerdict.Verdict.CHOSEN)
                .findFirst()
                .flatMap(CandidateVerdict::lagBytes);
        return ruling.candidates().stream()
                .filter(verdict -> verdict.verdict() == CandidateVerdict.Verdict.ELIGIBLE && lag.isPresent())
                .filter(verdict -> verdict.lagBytes()
                        .filter(own -> own - lag.orElseThrow() <= IN_TRANSIT_BYTES)
                        .isPresent())
                .filter(verdict -> state.instance(verdict.instance())
                        .flatMap(member -> member.integrityOrNone().pageDamage())
                        .isEmpty())
                .filter(verdict -> HostEligibility.of(state, verdict.instance())
                        .promotionDrawback()
                        .isEmpty())
                .map(verdict -> verdict.instance().value())
                .toList();
    }
}
