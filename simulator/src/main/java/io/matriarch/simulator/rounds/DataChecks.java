package io.matriarch.simulator.rounds;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Judges what was read from the members while no client wrote. */
final class DataChecks {

    /** @param damage the output of pg_amcheck */
    record Member(String name, String contents, String damage) {}

    private DataChecks() {}

    static List<RoundViolation> ofWrites(List<Ledger.Write> acknowledged, Set<Long> present, Discard discard) {
        // A server that acknowledges beside its successor is a second primary, which no operator asked for.
        var replaced = firstOfSuccessor(acknowledged, discard);
        var lost = acknowledged.stream()
                .filter(write -> !present.contains(write.id()))
                .filter(discard.allowed()
                        .negate()
                        .or(write ->
                                replaced.filter(first -> follows(write, first)).isPresent()));
        var kept = acknowledged.stream()
                .filter(write -> present.contains(write.id()))
                .filter(discard.required());
        return Stream.concat(describe(lost.toList(), "missing"), describe(kept.toList(), "present although discarded"))
                .toList();
    }

    private static Stream<RoundViolation> describe(List<Ledger.Write> writes, String state) {
        return writes.stream()
                .limit(1)
                .map(first -> new RoundViolation(
                        RoundViolation.Check.ACKNOWLEDGED_WRITES,
                        "%d %s, ids %d to %d, the first from PostgreSQL %d on timeline %d"
                                .formatted(
                                        writes.size(),
                                        state,
                                        first.id(),
                                        writes.getLast().id(),
                                        first.major(),
                                        first.timeline())));
    }

    static List<RoundViolation> ofMembers(List<Member> members) {
        var first = members.getFirst();
        var found = new ArrayList<RoundViolation>();
        for (var member : members) {
            if (!member.contents().equals(first.contents())) {
                found.add(new RoundViolation(
                        RoundViolation.Check.EQUAL_CONTENTS,
                        "%s has %s; %s has %s"
                                .formatted(member.name(), member.contents(), first.name(), first.contents())));
            }
            if (!member.damage().isEmpty()) {
                found.add(new RoundViolation(RoundViolation.Check.AMCHECK, member.name() + ": " + member.damage()));
            }
        }
        return found;
    }

    private static Optional<Ledger.Write> firstOfSuccessor(List<Ledger.Write> acknowledged, Discard discard) {
        return acknowledged.stream()
                .filter(discard.required())
                .findFirst()
                .flatMap(discarded -> acknowledged.stream()
                        .filter(discard.allowed().negate())
                        .filter(write -> follows(write, discarded))
                        .findFirst());
    }

    private static boolean follows(Ledger.Write later, Ledger.Write earlier) {
        return later.sentNanos() - earlier.acknowledgedNanos() > 0;
    }
}
