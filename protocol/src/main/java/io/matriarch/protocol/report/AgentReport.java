package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.RecoveryProgress;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.value.OnClockCorrection;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An instance as its agent sees it.
 *
 * @param sequence counts the reports of one agent process
 * @param accepted the highest epoch the agent has accepted
 * @param postgres the server
 * @param heldEpoch set while the agent holds the leader key, and for which epoch
 * @param authority the time until its write deadline: what is left of its lease, or of an extension by standbys or
 *     failsafe acknowledgements
 * @param activity the long-running work in progress
 * @param outcomes of the last tasks, newest last
 * @param pledged set while the server is certain never to acknowledge WAL to a primary of a lower epoch: this epoch is
 *     persisted, the server is stopped or has no WAL receiver, and its position has not changed since
 * @param obstacle why the agent has not reached its assignment, if it knows
 * @param ailment the health condition of a server that runs and answers
 * @param troubles the messages of its conditions, such as failing sidecars
 * @param appeal the failsafe request that it makes as a primary without a lease, or that it has acknowledged as a
 *     standby
 * @param archive its backup repository, once that has been read
 * @param probe on a synchronous standby that receives nothing, whether the primary's host answers
 * @param awaitsFirstWrite on a primary, its epoch as long as no heartbeat write has been acknowledged in it
 * @param newerConfiguration added by the orchestrator, never by an agent: what it found on a host of this cluster when
 *     it connected
 * @param storage damaged WAL, rewinds and clones; absent if there are none
 * @param clients only in the reports to an orchestrator
 * @param onlyMember true while the primary may run without a write deadline because it knows of no other member; absent
 *     otherwise
 * @param conditions the {@code troubles} with their codes; absent if there are none. Read them with {@link
 *     Condition#in}
 * @param lagging on a primary that is not strict, the standbys that must not be synchronous: they do not keep up, or
 *     have not for long enough
 */
@Withers
@OnClockCorrection(OnClockCorrection.Rule.STAYS)
public record AgentReport(
        long sequence,
        InstanceId instance,
        Epoch accepted,
        PostgresReport postgres,
        Optional<Epoch> heldEpoch,
        Duration authority,
        Optional<Activity> activity,
        List<Outcome> outcomes,
        Optional<String> obstacle,
        Optional<Epoch> pledged,
        Optional<HealthCondition> ailment,
        List<String> troubles,
        Optional<FailsafeRequest> appeal,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ArchiveReport> archive,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<HostProbe> probe,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> awaitsFirstWrite,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<NewerConfiguration> newerConfiguration,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<StorageReport> storage,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SiteReport> site,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ClientsReport> clients,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> onlyMember,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<Condition>> conditions,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<InstanceId>> lagging)
        implements AgentReportBuilder.With {

    /** Begins an entry of {@code troubles} that is no fault: {@code apply} shows it, {@code list} does not. */
    public static final String ADVICE = "advice: ";

    /** The entry of {@code troubles} by which an agent confirms {@code pause --hands-off}. */
    public static final String HANDS_OFF = "hands off: the agent starts and reconfigures nothing";

    public AgentReport {
        outcomes = List.copyOf(outcomes);
        troubles = List.copyOf(troubles);
    }

    /** The same report with another observation of the server. */
    public AgentReport with(PostgresReport server) {
        return with(server, newerConfiguration, clients);
    }

    /** The same report with what the orchestrator has found. */
    public AgentReport with(NewerConfiguration found) {
        return with(postgres, Optional.of(found), clients);
    }

    /** The same report with the server's clients. */
    public AgentReport withClients(ClientsReport seen) {
        return with(postgres, newerConfiguration, Optional.of(seen));
    }

    private AgentReport with(PostgresReport server, Optional<NewerConfiguration> found, Optional<ClientsReport> seen) {
        return with().postgres(server).newerConfiguration(found).clients(seen).build();
    }

    /** See {@link #lagging}. */
    public boolean showsLagOf(InstanceId standby) {
        return lagging.filter(all -> all.contains(standby)).isPresent();
    }

    /** A health condition of a server that runs and answers. */
    public enum HealthCondition {
        /** Commits do not return although they wait only for the local disk. */
        COMMITS_HANG("commits are stalled", "commits hang"),
        /** Too few standbys acknowledge. */
        COMMITS_WAIT("commits are waiting for synchronous standbys", "commits wait for standbys"),
        /** A standby receives WAL and does not apply it. */
        REPLAY_STANDS_STILL("WAL replay is stalled", "replay stands still"),
        /** The next WAL segment may not fit on the disk. */
        WAL_DISK_FULL("the WAL disk is almost full", "the disk of its WAL is as good as full"),
        /** Tables cannot grow, or soon cannot. */
        DATA_DISK_FULL("the data disk is almost full", "the disk of its data is as good as full"),
        /** Ordinary clients are refused; existing sessions continue. */
        CONNECTIONS_EXHAUSTED(
                "no connection slots are left for clients (max_connections)", "no connection is left for clients"),
        /** An early warning; writes still succeed. */
        DISK_NEARLY_FULL("free disk space is low", "its disk is nearly full"),
        /** A standby's replay is far behind, although it may receive WAL. */
        FAR_BEHIND("replay lag exceeds 10 minutes", "is more than 10 minutes behind"),
        /** A standby that could not acquire the leader key. */
        OUT_OF_REACH_OF_ETCD(
                "cannot reach etcd, so it cannot be promoted", "does not reach etcd, and so could not lead"),
        /** The primary's lease has expired, and the other members extend its write deadline. */
        WITHOUT_ETCD(
                "running without etcd: the other members confirm that there is no other primary",
                "goes on without etcd: the others confirm that nobody else leads"),
        /** An asynchronous primary nears {@code pg_rpo} and cannot record that in etcd. */
        COMMITS_HELD(
                "commits are waiting for a standby until etcd has recorded that replication lag is near pg_rpo",
                "commits are waiting for a standby: replication lag is near pg_rpo and etcd is unreachable",
                "commits wait for a standby: replication lag nears pg_rpo, and etcd does not answer"),
        /** An asynchronous primary has recorded in etcd that its standbys may lack more than {@code pg_rpo}. */
        LAG_ON_RECORD("no promotable standby is safely within pg_rpo: automatic failover would be refused");

        private final String words;

        /** The texts that journals of earlier releases hold for it. */
        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> formerWords;

        HealthCondition(String words, String... formerWords) {
            this.words = words;
            this.formerWords = List.of(formerWords);
        }

        /** Whether {@code recorded}, a text from the journal, names this condition. */
        public boolean isRecordedAs(String recorded) {
            return words.equals(recorded) || formerWords.contains(recorded);
        }

        /** The text in messages. */
        public String words() {
            return words;
        }
    }

    /** Without a detachment or any condition. */
    public AgentReport(
            long sequence,
            InstanceId instance,
            Epoch accepted,
            PostgresReport postgres,
            Optional<Epoch> heldEpoch,
            Duration authority,
            Optional<Activity> activity,
            List<Outcome> outcomes,
            Optional<String> obstacle) {
        this(
                sequence,
                instance,
                accepted,
                postgres,
                heldEpoch,
                authority,
                activity,
                outcomes,
                obstacle,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Long-running work and its progress.
     *
     * @param what its name in messages, such as initdb, clone or rewind
     * @param doneBytes how much is done, when that is counted
     */
    public record Activity(
            String what,
            Optional<Long> doneBytes,
            Optional<Long> totalBytes,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryProgress> recovered) {

        public String sentence() {
            return what
                    + doneBytes.map(bytes -> " %d MiB".formatted(bytes >> 20)).orElse("")
                    + totalBytes
                            .map(bytes -> " of %d MiB".formatted(bytes >> 20))
                            .orElse("")
                    + recovered.map(state -> " from " + state.sentence()).orElse("");
        }

        /** The server has exited, and its position is not known yet. */
        public static final String FINDING_END_OF_WAL = "find the end of WAL";
    }

    /** How a task ended; {@code failure} is absent if it succeeded. */
    public record Outcome(
            OperationId operation,
            Optional<String> failure,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryProgress> recovered) {

        /** Stands for the recovery that gives a {@code pg_pitr} cluster its data. */
        public static final OperationId FIRST = new OperationId("first");

        /** For any task but a recovery. */
        public Outcome(OperationId operation, Optional<String> failure) {
            this(operation, failure, Optional.empty());
        }
    }

    /** Whether its server is writable, holds the leader key, and completes commits. */
    public boolean servesWrites() {
        return postgres.isWritable() && heldEpoch.isPresent() && !commitsHang();
    }

    /** Whether it holds the leader key while its server is in recovery, as the leader of a standby cluster does. */
    public boolean holdsKeyAsStandby() {
        return postgres.state() == PostgresReport.ServerState.RUNNING
                && postgres.role()
                        .filter(role -> role == PostgresReport.ServerRole.STANDBY)
                        .isPresent()
                && heldEpoch.isPresent();
    }

    /** Whether commits do not return although they wait only for the local disk. */
    public boolean commitsHang() {
        return ailment.isPresent() && ailment.get() == HealthCondition.COMMITS_HANG;
    }

    /**
     * Whether it is known to be unfit for promotion now: it could not acquire the leader key, or would first have to
     * replay WAL for a long time.
     */
    public boolean cannotBePromoted() {
        return ailment.isPresent()
                && switch (ailment.get()) {
                    case OUT_OF_REACH_OF_ETCD, REPLAY_STANDS_STILL, FAR_BEHIND -> true;
                    default -> false;
                };
    }

    /** Whether commits wait for standbys that do not acknowledge. */
    public boolean commitsWait() {
        return ailment.isPresent() && ailment.get() == HealthCondition.COMMITS_WAIT;
    }

    /**
     * Whether the reports differ only in numbers that change all the time, such as WAL positions and the write
     * deadline.
     */
    public boolean differsOnlyInNumbers(AgentReport other) {
        return instance.equals(other.instance)
                && accepted.equals(other.accepted)
                && heldEpoch.equals(other.heldEpoch)
                && authority.isZero() == other.authority.isZero()
                && word(activity).equals(word(other.activity))
                && outcomes.equals(other.outcomes)
                && obstacle.equals(other.obstacle)
                && pledged.equals(other.pledged)
                && ailment.equals(other.ailment)
                && troubles.equals(other.troubles)
                && conditions.equals(other.conditions)
                && appeal.equals(other.appeal)
                && archive.equals(other.archive)
                && probe.equals(other.probe)
                && awaitsFirstWrite.equals(other.awaitsFirstWrite)
                && newerConfiguration.equals(other.newerConfiguration)
                && storage.equals(other.storage)
                && onlyMember.equals(other.onlyMember)
                && lagging.equals(other.lagging)
                && clients.flatMap(ClientsReport::progress).equals(other.clients.flatMap(ClientsReport::progress))
                && clients.flatMap(ClientsReport::targets).equals(other.clients.flatMap(ClientsReport::targets))
                && site.map(SiteReport::withoutFigures).equals(other.site.map(SiteReport::withoutFigures))
                && postgres.differsOnlyInNumbers(other.postgres);
    }

    private static String word(Optional<Activity> activity) {
        return activity.isPresent() ? activity.get().what() : "";
    }

    /** The outcome of that task, if it has ended. */
    public Optional<Outcome> outcomeOf(OperationId operation) {
        return outcomes.stream()
                .filter(outcome -> outcome.operation().equals(operation))
                .findFirst();
    }
}
