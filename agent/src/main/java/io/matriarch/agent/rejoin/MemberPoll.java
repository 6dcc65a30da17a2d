package io.matriarch.agent.rejoin;

import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.etcd.runtime.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Asks several servers for their history at once, and hands out the answers as they come: a lost host delays none of the others. */
public final class MemberPoll {

    /** @param published its value of {@link DiscardedWalParameter} */
    public record Answer(Upstream member, TimelineCompatibility.WalHistory past, String published) {}

    private final BlockingQueue<Optional<Answer>> answers;
    private final Deadline deadline;
    private int open;

    public MemberPoll(List<Upstream> members, TimelineComparison comparison, Deadline deadline) {
        this(members, comparison, deadline, _ -> false);
    }

    /** @param maySucceed which members are also asked what they have published; that delays their answers */
    public MemberPoll(
            List<Upstream> members,
            TimelineComparison comparison,
            Deadline deadline,
            Predicate<TimelineCompatibility.WalHistory> maySucceed) {
        var queue = new LinkedBlockingQueue<Optional<Answer>>();
        this.answers = queue;
        this.deadline = deadline;
        this.open = members.size();
        members.forEach(member -> Thread.startVirtualThread(() -> {
            try (var history = comparison.sessionWith(member)) {
                queue.add(history.walHistory()
                        .toOptional()
                        .map(past -> new Answer(
                                member,
                                past,
                                Optional.of(past)
                                        .filter(maySucceed)
                                        .flatMap(_ -> history.setting(DiscardedWalParameter.NAME)
                                                .toOptional())
                                        .orElse(DiscardedWalParameter.PENDING))));
            }
        }));
    }

    /** Empty once all have answered or failed, or the deadline has passed. */
    public Optional<Answer> next() {
        try {
            while (open > 0) {
                var answer = answers.poll(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
                open = answer == null ? 0 : open - 1;
                if (answer != null && answer.isPresent()) {
                    return answer;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
