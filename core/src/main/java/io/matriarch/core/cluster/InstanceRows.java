package io.matriarch.core.cluster;

import io.matriarch.core.cluster.ClusterView.Row;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.disk.DiskFullSwitchover;
import io.matriarch.core.journal.JournalRecovery;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.observation.Versions;
import io.matriarch.core.upgrade.WayBack;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@code matriarch list} shows of a cluster. */
public final class InstanceRows {

    private InstanceRows() {}

    public static List<Row> of(ClusterState state, Observations observed) {
        var lastReportAt = observed.nodes().values().stream()
                .flatMap(node -> node.reportedAt().stream())
                .max(Comparator.naturalOrder());
        var obstacle = JournalRecovery.obstacle(state, observed, lastReportAt.orElse(observed.startedAt()));
        return state.instances().values().stream()
                .map(instance -> row(state, observed, instance))
                .map(row -> obstacle.map(why -> unmanaged(state, observed, row, why))
                        .orElse(row))
                .toList();
    }

    /** The journal's primary may be outdated, so the role follows the leader key. */
    private static Row unmanaged(ClusterState state, Observations observed, Row row, String why) {
        var isAttached = observed.node(row.instance()).isAttached();
        return row.with()
                .role(role(state, observed.isHeldBy(row.instance())))
                .state(isAttached ? "unmanaged" : row.state())
                .lagBytes(Optional.empty())
                .note(Optional.of(
                        isAttached ? why : row.note().map(note -> note + "; ").orElse("") + why))
                .build();
    }

    /** How each running server has applied the declared parameters. */
    public static SortedMap<InstanceId, ParameterReport> parameters(ClusterState state, Observations observed) {
        var parameters = new TreeMap<InstanceId, ParameterReport>();
        state.instances()
                .keySet()
                .forEach(id -> observed.node(id)
                        .currentReport()
                        .map(AgentReport::postgres)
                        .flatMap(PostgresReport::parameters)
                        .ifPresent(report -> parameters.put(id, report)));
        return parameters;
    }

    private static Row row(ClusterState state, Observations observed, InstanceState instance) {
        var node = observed.node(instance.id());
        var leads = state.isLedBy(instance.id());
        var wayBack = WayBack.of(DecisionContext.preview(
                        state, observed, node.reportedAt().orElse(observed.startedAt())))
                .filter(back -> back.fallback().equals(instance.id()));
        return new Row(
                instance.id(),
                instance.spec().address(),
                state.settings().port(),
                role(state, leads || isToBeFirstLeader(state, instance)),
                stateName(state, observed, instance, node),
                node.postgres().flatMap(PostgresReport::timeline),
                leads ? Optional.of(0L) : lag(state, observed, node).filter(_ -> wayBack.isEmpty()),
                node.report().map(AgentReport::accepted).orElse(Epoch.NONE),
                Optional.of(Stream.of(
                                        state.paused() && leads ? "paused: automatic failover is suspended" : "",
                                        leads ? withoutStandby(state, observed) : "",
                                        instance.hostOrNone()
                                                .work()
                                                .filter(work -> work.phase() != HostWork.Phase.ENDED)
                                                .map(HostWork::words)
                                                .orElse(""),
                                        new HostEligibility(state, instance)
                                                .finding()
                                                .orElse(""),
                                        DiskFullSwitchover.space(node)
                                                        .filter(DiskReport::refusesWrites)
                                                        .isPresent()
                                                ? "writes are refused"
                                                : "",
                                        instance.integrityOrNone()
                                                .pageDamage()
                                                .map(found -> "damaged pages: " + found.what())
                                                .orElse(""),
                                        instance.spec().role() == DeclaredRole.PRIMARY
                                                ? node.reportedAt()
                                                        .flatMap(at ->
                                                                JournalRecovery.beforeBootstrap(state, observed, at))
                                                        .orElse("")
                                                : "",
                                        wayBack.map(WayBack::words)
                                                .orElseGet(() ->
                                                        note(state, node).orElseGet(() -> roleNote(state, instance))),
                                        leads ? withoutData(state, observed, node) : "")
                                .filter(words -> !words.isEmpty())
                                .collect(Collectors.joining("; ")))
                        .filter(words -> !words.isEmpty()),
                messages(node, true),
                Versions.running(node),
                Versions.installed(node));
    }

    /** A primary without data does not come back, so waiting does not end a blocked failover. */
    private static String withoutData(ClusterState state, Observations observed, NodeView leader) {
        var isAlone = state.instances().values().stream()
                .allMatch(other -> state.isLedBy(other.id())
                        || other.membership() == Membership.EXPECTED
                        || hasNoData(observed.node(other.id())));
        return state.standstill()
                .filter(_ -> hasNoData(leader) && !state.isStandby())
                .map(blocked -> isAlone
                        ? "no member that has joined has data: unless a volume only needs mounting, run `matriarch remove %s`, then apply the inventory, to go on with the latest data that are left"
                                .formatted(state.name())
                        : "failover is blocked: " + blocked.sentence())
                .orElse("");
    }

    private static boolean hasNoData(NodeView node) {
        return node.currentReport()
                .filter(report -> report.postgres().state() == PostgresReport.ServerState.ABSENT)
                .isPresent();
    }

    /** By the record in etcd, because that is what a failover goes by. */
    private static String withoutStandby(ClusterState state, Observations observed) {
        if (!state.isQuorum() || SyncPolicy.of(state.settings()).strict()) {
            return "";
        }
        return observed.key()
                .standbys()
                .map(StoredStandbys::record)
                .filter(record -> record.inForce().contains(StandbySet.NONE))
                .map(record -> (record.current().isEmpty() ? "commits have one copy: " : "")
                        + "no automatic failover until a synchronous standby has caught up")
                .orElse("");
    }

    private static boolean isToBeFirstLeader(ClusterState state, InstanceState instance) {
        return state.leader().isEmpty()
                && state.change()
                        .map(change -> change.subject().equals(instance.id()))
                        .orElse(instance.spec().role() == DeclaredRole.PRIMARY);
    }

    /** The note of a healthy instance with a special role. */
    private static String roleNote(ClusterState state, InstanceState instance) {
        var words = new ArrayList<String>();
        state.upstream()
                .filter(_ -> state.isLedBy(instance.id()))
                .map("upstream %s"::formatted)
                .ifPresent(words::add);
        StandbyCondition.delay(state, instance)
                .map(late -> "delayed replica: replays WAL after %s".formatted(InstanceTags.words(late)))
                .ifPresent(words::add);
        return String.join(", ", words);
    }

    /** {@code standby_leader} is Patroni's word for the leader of a standby cluster. */
    private static String role(ClusterState state, boolean leads) {
        if (!leads) {
            return "replica";
        }
        return state.isStandby() ? "standby_leader" : "leader";
    }

    private static boolean followsUpstream(ClusterState state, InstanceId instance, NodeView node) {
        return state.isStandby()
                && state.isLedBy(instance)
                && node.postgres()
                        .flatMap(PostgresReport::upstream)
                        .filter(PostgresReport.Upstream::streaming)
                        .isPresent();
    }

    private static String stateName(ClusterState state, Observations observed, InstanceState instance, NodeView node) {
        if (!node.isAttached()) {
            return node.report().isPresent() ? "unreachable" : "connecting";
        }
        if (Streaming.isConfirmed(state, observed, instance.id()) || followsUpstream(state, instance.id(), node)) {
            return "streaming";
        }
        // A running primary counts as ready, which it is only once the bootstrap is recorded.
        if (isToBeFirstLeader(state, instance)
                && node.postgres()
                        .filter(server -> server.state() == PostgresReport.ServerState.RUNNING)
                        .isPresent()) {
            return "starting";
        }
        if (StandbyCondition.isInArchiveRecovery(state, observed, instance)) {
            return "in archive recovery";
        }
        if (StandbyCondition.isReplayingDelayed(state, observed, instance)) {
            return "delayed";
        }
        return node.postgres()
                .map(server -> server.state().name().toLowerCase(Locale.ROOT))
                .orElse("attached");
    }

    private static Optional<Long> lag(ClusterState state, Observations observed, NodeView node) {
        Optional<Lsn> end = state.leader()
                .flatMap(leader -> observed.node(leader.instance()).position());
        return end.flatMap(lsn -> node.position().map(lsn::bytesAheadOf));
    }

    /**
     * Whether a new cluster has had no standby until a moment ago. It is then not worth a note that none could take
     * over.
     */
    private static boolean isBeingBuilt(ClusterState state, NodeView node) {
        var lately = node.reportedAt()
                .map(at -> at.minus(Timings.of(state.settings()).tolerance()))
                .orElse(Instant.MAX);
        return state.epoch().value() <= 1
                && state.instances().values().stream()
                        .filter(other -> !state.isLedBy(other.id()))
                        .allMatch(other -> other.membership() == Membership.EXPECTED
                                || (other.membership() == Membership.JOINED
                                        && other.since().isAfter(lately)));
    }

    private static Optional<String> note(ClusterState state, NodeView node) {
        var beingBuilt = isBeingBuilt(state, node);
        var activity = node.report().flatMap(AgentReport::activity).map(AgentReport.Activity::sentence);
        var condition = storage(state, node)
                .or(() -> node.report()
                        .flatMap(AgentReport::ailment)
                        .filter(found -> !beingBuilt || found != AgentReport.HealthCondition.LAG_ON_RECORD)
                        .map(AgentReport.HealthCondition::words));
        var error = node.report()
                .filter(report -> report.postgres().state() == PostgresReport.ServerState.UNKNOWN
                        || report.postgres().state() == PostgresReport.ServerState.STARTING)
                .flatMap(FrozenPrimary::failure)
                .map("PostgreSQL: %s"::formatted);
        var obstacle =
                condition.or(() -> node.report().flatMap(AgentReport::obstacle)).or(() -> error);
        return switch (node.contact()) {
            case io.matriarch.core.observation.Contact.Attached _ -> {
                var problems = problems(node);
                yield obstacle.map(what ->
                                problems.map(others -> what + "; " + others).orElse(what))
                        .or(() -> activity)
                        .or(() -> problems);
            }
            case io.matriarch.core.observation.Contact.Detached gone ->
                Optional.of(node.step()
                        .filter(step -> !step.equals(gone.why()))
                        .map(step -> gone.why() + "; " + step)
                        .orElse(gone.why()));
        };
    }

    private static Optional<String> storage(ClusterState state, NodeView node) {
        return node.report()
                .flatMap(report -> node.storage()
                        .kept()
                        .map(wal -> StorageReport.whyKept(report.instance(), wal, state.isStandby()))
                        .or(() -> node.storage()
                                .damage()
                                .map(damage -> damage.sentence()
                                        + report.activity()
                                                .map(AgentReport.Activity::sentence)
                                                .or(report::obstacle)
                                                .map("; %s"::formatted)
                                                .orElse(""))));
    }

    /** Problems of a healthy server's sidecars, archive or parameters. */
    private static Optional<String> problems(NodeView node) {
        var problems = new ArrayList<>(messages(node, false));
        node.report()
                .flatMap(AgentReport::archive)
                .flatMap(ArchiveReport::trouble)
                .ifPresent(problems::add);
        var archive = node.storage().integrityOrNone().archive();
        archive.ifPresent(health -> {
            health.gaps().stream()
                    .filter(ArchiveHealth.Gap::open)
                    .map(ArchiveHealth.Gap::sentence)
                    .forEach(problems::add);
            health.damageSentence().ifPresent(problems::add);
        });
        node.report()
                .flatMap(AgentReport::archive)
                .flatMap(ArchiveReport::goesOnFrom)
                .filter(_ -> archive.isEmpty())
                .map("WAL before %s was removed without being archived: take a new backup"::formatted)
                .ifPresent(problems::add);
        node.postgres()
                .flatMap(PostgresReport::parameters)
                .map(ParameterReport::sentences)
                .ifPresent(problems::addAll);
        node.postgres()
                .flatMap(PostgresReport::parameters)
                .flatMap(ParameterReport::contents)
                .flatMap(DatabaseObjectsReport::catalog)
                .flatMap(CatalogReport::note)
                .ifPresent(problems::add);
        return problems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", problems));
    }

    private static List<String> messages(NodeView node, boolean advice) {
        return node.report().map(Condition::in).orElse(List.of()).stream()
                .filter(condition -> condition.is(Condition.Code.ADVICE) == advice)
                .map(Condition::message)
                .toList();
    }
}
