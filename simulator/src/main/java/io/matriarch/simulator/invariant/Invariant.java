package io.matriarch.simulator.invariant;

/** The invariants of the design, by its numbers. */
public enum Invariant {
    NO_WRITE_ON_AN_OLD_TIMELINE(1, "no write is acknowledged on timeline t after one on a later timeline", Kind.SAFETY),
    LEASE_AND_EPOCH_MOVE_FORWARD(2, "the epoch never decreases, and each epoch has one lease holder", Kind.SAFETY),
    NO_STALE_COMMAND_TAKES_EFFECT(3, "a command of a stale epoch never takes effect", Kind.SAFETY),
    THE_BEST_IS_PROMOTED(4, "the promoted standby is the best eligible candidate known at the decision", Kind.SAFETY),
    ONE_WRITER_PER_SEQUENCE_NUMBER(5, "one journal writer per sequence number", Kind.SAFETY),
    LOSS_WITHIN_RPO(6, "acknowledged bytes lost <= pg_rpo", Kind.SAFETY),
    OUTAGE_WITHIN_RTO(7, "RTO <= pg_rto for faults in scope", Kind.SLA),
    CONVERGES_AFTER_HEALING(
            8, "after the faults end the cluster converges: one primary, all standbys streaming", Kind.LIVENESS),
    REPLAY_IS_LIVE_STATE(
            9, "replaying the journal gives the live state; every action is journaled before it is taken", Kind.SAFETY),
    NO_FLAPPING(10, "no flapping", Kind.LIVENESS),
    NO_FAILOVER_WITHOUT_A_FAULT(11, "no failover without a fault", Kind.SAFETY),
    NO_OPERATION_STUCK(12, "no operation is stuck indefinitely", Kind.LIVENESS),
    WRITABLE_ONLY_UNDER_AUTHORITY(13, "A1: a server is writable only until its write deadline", Kind.SAFETY),
    PLEDGE_BEFORE_ANSWER(14, "A2: an agent persists an epoch before it acknowledges or acts on it", Kind.SAFETY),
    KEY_BEFORE_PROMOTION(15, "A3: a standby is promoted only while it holds the leader key of that epoch", Kind.SAFETY),
    DATA_IS_NEVER_DELETED_UNREPLACED(
            16, "A4: data is deleted only once its replacement streams; diverged WAL is kept", Kind.SAFETY),
    NOTHING_BREAKS(
            17, "no exception terminates an agent or the cluster actor, except for journal failures", Kind.SAFETY),
    THE_JOURNAL_TELLS_THE_TIMES(
            18, "the journal records when a leader failed and how long each failover phase took", Kind.SAFETY),
    PEOPLE_ARE_TOLD_WHAT_IS_SO(19, "events, instance lists and command responses are accurate", Kind.SAFETY),
    READABLE_COMMITS_SURVIVE(
            20,
            "in quorum mode no acknowledged commit that one member can still read is lost without --force",
            Kind.SAFETY),
    ONE_WRITABLE_SITE(
            21,
            "at most one site is writable, unless one was promoted by force and the other cannot reach it",
            Kind.SAFETY),
    COMMITS_VANISH_ONLY_BY_DECISION(
            22, "an acknowledged commit vanishes only under a decision or a consent that named it", Kind.SAFETY),
    POSTMASTERS_OUTLIVE_OUR_FAULTS(
            23, "a short fault of Matriarch's own processes or of etcd ends no postmaster", Kind.SAFETY),
    ISOLATED_PRIMARIES_FREEZE(
            24,
            "with a failover delay of 2 s or more an isolated primary is frozen before it is replaced, and no other is frozen early",
            Kind.SAFETY),
    ONLY_MEMBERS_ACT(25, "no copy of a member's machine, and no removed host, acts in a member's name", Kind.SAFETY);

    /** Which exit code a violation leads to. */
    public enum Kind {
        SAFETY,
        SLA,
        LIVENESS
    }

    private final int number;
    private final String sentence;
    private final Kind kind;

    Invariant(int number, String sentence, Kind kind) {
        this.number = number;
        this.sentence = sentence;
        this.kind = kind;
    }

    public int number() {
        return number;
    }

    /** What must hold. */
    public String sentence() {
        return sentence;
    }

    public Kind kind() {
        return kind;
    }
}
