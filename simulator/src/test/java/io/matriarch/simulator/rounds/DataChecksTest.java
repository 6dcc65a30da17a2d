package io.matriarch.simulator.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Programs;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class DataChecksTest {

    /** A restore point is created between 20 and 30, while write 2 is under way. Write 4 follows the restore. */
    private static final List<Ledger.Write> RESTORED = List.of(
            new Ledger.Write(1, 14, 1, 0, 10),
            new Ledger.Write(2, 14, 1, 15, 35),
            new Ledger.Write(3, 14, 1, 40, 50),
            new Ledger.Write(4, 14, 2, 60, 70));

    private static final Discard RESTORE = Discard.byRestore(1, 20, 30);

    @Test
    void aMissingWriteIsAViolationAndAnUnacknowledgedRowIsNot() {
        assertThat(check(RESTORED, Discard.NOTHING, 1L, 2L, 3L, 4L, 5L)).isEmpty();
        assertThat(DataChecks.ofWrites(RESTORED, Set.of(1L, 4L), Discard.NOTHING))
                .containsExactly(new RoundViolation(
                        RoundViolation.Check.ACKNOWLEDGED_WRITES,
                        "2 missing, ids 2 to 3, the first from PostgreSQL 14 on timeline 1"));
    }

    @Test
    void aRestoreDiscardsExactlyWhatFollowsItsPoint() {
        assertThat(check(RESTORED, RESTORE, 1L, 4L)).isEmpty();
        assertThat(check(RESTORED, RESTORE, 1L, 2L, 4L)).isEmpty();
        assertThat(check(RESTORED, RESTORE, 4L)).startsWith("1 missing, ids 1");
        assertThat(check(RESTORED, RESTORE, 1L)).startsWith("1 missing, ids 4");
        assertThat(check(RESTORED, RESTORE, 1L, 2L, 3L, 4L)).startsWith("1 present although discarded, ids 3");
    }

    @Test
    void aRollbackDiscardsOnlyWhatTheNewVersionAcknowledged() {
        var writes = List.of(
                new Ledger.Write(1, 14, 1, 0, 1), new Ledger.Write(2, 15, 1, 2, 3), new Ledger.Write(3, 14, 2, 4, 5));
        assertThat(check(writes, Discard.byRollback(15), 1L, 3L)).isEmpty();
        assertThat(check(writes, Discard.byRollback(15))).startsWith("2 missing, ids 1 to 3");
    }

    @Test
    void aWriteThatTheReplacedPrimaryAcknowledgesBesideItsSuccessorIsLost() {
        var writes = new ArrayList<>(RESTORED);
        writes.add(new Ledger.Write(5, 14, 1, 80, 90));
        assertThat(check(writes, RESTORE, 1L, 4L)).startsWith("1 missing, ids 5");
    }

    @Test
    void laterRoundsExpectEveryWriteThatWasNotDiscarded() {
        var ledger = new Ledger();
        RESTORED.forEach(ledger::add);
        assertThat(ledger.forget(RESTORE, Set.of(2L, 4L))).isOne();
        assertThat(ledger.writes()).extracting(Ledger.Write::id).containsExactly(1L, 2L, 4L);
    }

    @Test
    void namesEachMemberThatDiffersOrIsDamaged() {
        var sound = new DataChecks.Member("a", "3 rows", "");
        assertThat(DataChecks.ofMembers(List.of(sound, new DataChecks.Member("b", "3 rows", ""))))
                .isEmpty();
        assertThat(DataChecks.ofMembers(List.of(
                        sound,
                        new DataChecks.Member("b", "2 rows", ""),
                        new DataChecks.Member("c", "3 rows", "invalid page"))))
                .containsExactly(
                        new RoundViolation(RoundViolation.Check.EQUAL_CONTENTS, "b has 2 rows; a has 3 rows"),
                        new RoundViolation(RoundViolation.Check.AMCHECK, "c: invalid page"));
    }

    @Test
    void aPgAmcheckThatFailsWithoutOutputIsNoPass() {
        assertThat(new Database("a", "", "", "", () -> Programs.output(List.of("false"))).damage())
                .contains("failed");
    }

    private static String check(List<Ledger.Write> writes, Discard discard, Long... present) {
        return DataChecks.ofWrites(writes, Set.of(present), discard).stream()
                .map(RoundViolation::detail)
                .collect(Collectors.joining("\n"));
    }
}
