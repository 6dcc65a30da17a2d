package io.matriarch.simulator.rounds;

import io.matriarch.simulator.installation.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of reading all running members for {@link DataChecks}.
 *
 * @param discarded how many acknowledged writes are gone on request
 */
public record Inspection(List<RoundViolation> violations, int discarded) {

    private static final Duration REPLAY_LIMIT = Duration.ofSeconds(60);

    /** No client may be writing. Afterwards the ledger no longer expects the discarded writes. */
    public static Inspection of(List<Database> members, Ledger ledger, Discard discard, RealTime time)
            throws InterruptedException {
        var primaries = members.stream()
                .filter(member -> member.query("select pg_is_in_recovery()").contains("f"))
                .toList();
        if (primaries.size() != 1) {
            var check = primaries.isEmpty() ? RoundViolation.Check.STUCK : RoundViolation.Check.EQUAL_CONTENTS;
            return new Inspection(
                    List.of(new RoundViolation(
                            check,
                            "expected one primary, found "
                                    + primaries.stream().map(Database::name).toList())),
                    0);
        }
        var primary = primaries.getFirst();
        var present = primary.query("select id from ledger").stream()
                .map(Long::valueOf)
                .collect(Collectors.toSet());
        var found = new ArrayList<>(DataChecks.ofWrites(ledger.writes(), present, discard));
        var end = primary.query("select pg_current_wal_flush_lsn()").getFirst();
        var replayed = "select not pg_is_in_recovery() or pg_last_wal_replay_lsn() >= '%s'".formatted(end);
        var read = new ArrayList<DataChecks.Member>();
        for (var member : members) {
            if (time.await(REPLAY_LIMIT, () -> member.query(replayed).contains("t"))) {
                read.add(new DataChecks.Member(member.name(), member.contents(), member.damage()));
            } else {
                found.add(new RoundViolation(
                        RoundViolation.Check.STUCK, "%s did not replay up to %s".formatted(member.name(), end)));
            }
        }
        found.addAll(DataChecks.ofMembers(read));
        return new Inspection(found, ledger.forget(discard, present));
    }
}
