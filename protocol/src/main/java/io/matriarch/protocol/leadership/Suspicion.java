package io.matriarch.protocol.leadership;

import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The primary appears unhealthy.
 *
 * @param lastWellAt when it was last known to be healthy
 * @param since when the suspicion began
 * @param restartOrdered whether a restart in place was tried since
 * @param triedInVain the candidates whose promotion has failed since, the latest last
 * @param standstills why no failover has started since then, or since the last change began: the last record of each
 *     reason
 */
public record Suspicion(
        Instant lastWellAt,
        Instant since,
        boolean restartOrdered,
        List<InstanceId> triedInVain,
        List<FailoverBlockedReason> standstills) {

    public Suspicion {
        triedInVain = List.copyOf(triedInVain);
        standstills = List.copyOf(standstills);
    }

    public static Suspicion begun(Instant lastWellAt, Instant since) {
        return new Suspicion(lastWellAt, since, false, List.of(), List.of());
    }

    /** When the reason with that code was last recorded, and in which words. */
    public Optional<FailoverBlockedReason> blockedReason(String code) {
        return standstills.stream().filter(s -> s.code().equals(code)).findFirst();
    }

    /** Whether {@code instance} is the last candidate whose promotion has failed. */
    public boolean isLastTried(InstanceId instance) {
        return !triedInVain.isEmpty() && triedInVain.getLast().equals(instance);
    }

    public Suspicion afterRestart() {
        return new Suspicion(lastWellAt, since, true, triedInVain, standstills);
    }

    public Suspicion withFailedCandidate(InstanceId candidate) {
        var tried = new ArrayList<>(triedInVain);
        tried.remove(candidate);
        tried.add(candidate);
        return new Suspicion(lastWellAt, since, restartOrdered, tried, standstills);
    }

    public Suspicion withoutFailedCandidate(InstanceId candidate) {
        var tried =
                triedInVain.stream().filter(other -> !other.equals(candidate)).toList();
        return new Suspicion(lastWellAt, since, restartOrdered, tried, standstills);
    }

    public Suspicion afterBlocked(FailoverBlockedReason recorded) {
        var all = new ArrayList<>(standstills);
        all.removeIf(s -> s.code().equals(recorded.code()));
        all.add(recorded);
        return new Suspicion(lastWellAt, since, restartOrdered, triedInVain, all);
    }

    public Suspicion withoutBlockedReasons() {
        return new Suspicion(lastWellAt, since, restartOrdered, triedInVain, List.of());
    }
}
