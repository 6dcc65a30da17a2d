package io.matriarch.etcd.watch;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdReply.Answer;
import io.matriarch.etcd.client.EtcdReply.NoAnswer;
import io.matriarch.etcd.client.EtcdReply.NoSuchLease;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.lease.LeaderTransactions;
import io.matriarch.etcd.lease.LeadershipRule;
import java.time.Duration;
import java.util.Optional;

/** When a watch polls, and what it reports to its listener. Pure. */
public final class WatchRule {

    /** The time between two polls, unless a key changes. */
    public static final Duration POLL = Duration.ofSeconds(1);

    /** The timeout of a poll. */
    public static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);

    /** After this time without an answer, etcd is reported as unreachable. */
    public static final Duration UNREACHABLE_AFTER = Duration.ofSeconds(2);

    private WatchRule() {}

    /**
     * What to report after a poll, if anything.
     *
     * @param sinceAnswerNanos the time since etcd last answered an earlier poll
     */
    public static Optional<LeaderKey> toReport(EtcdReply<EtcdTransaction.Answer> reply, long sinceAnswerNanos) {
        return switch (reply) {
            case Answer<EtcdTransaction.Answer>(var read) ->
                Optional.of(LeadershipRule.observed(LeaderTransactions.snapshot(read)));
            case NoSuchLease<EtcdTransaction.Answer>(var why) -> silence(why, sinceAnswerNanos);
            case NoAnswer<EtcdTransaction.Answer>(var why) -> silence(why, sinceAnswerNanos);
        };
    }

    private static Optional<LeaderKey> silence(String why, long sinceAnswerNanos) {
        return sinceAnswerNanos >= UNREACHABLE_AFTER.toNanos()
                ? Optional.of(new LeaderKey.Unknown(why))
                : Optional.empty();
    }
}
