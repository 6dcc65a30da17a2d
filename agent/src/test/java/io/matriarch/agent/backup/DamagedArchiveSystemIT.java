package io.matriarch.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.backup.ForkedArchive.Damage;
import io.matriarch.agent.backup.ForkedArchive.Kind;
import io.matriarch.agent.backup.ForkedArchive.Target;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each kind of file around a fork is damaged and removed, for each kind of recovery target. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DamagedArchiveSystemIT {

    /** No recovery reads the first, and pgBackRest keeps a copy of the others. */
    private static final Set<Kind> NOT_NEEDED =
            Set.of(Kind.PARENT_AT_FORK, Kind.MANIFEST, Kind.BACKUP_INFO, Kind.ARCHIVE_INFO);

    private final ForkedArchive archive;

    DamagedArchiveSystemIT() throws IOException {
        archive = new ForkedArchive();
    }

    @BeforeAll
    void failOver() {
        archive.failOver();
    }

    @AfterEach
    void repair() throws IOException {
        archive.repair();
    }

    @AfterAll
    void close() throws IOException {
        archive.close();
    }

    Stream<Arguments> cases() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Damage.values())
                        .flatMap(damage ->
                                Stream.of(Target.values()).map(target -> Arguments.of(kind, damage, target))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theRowsAreRightOrTheRestoreIsRefused(Kind kind, Damage damage, Target target) throws IOException {
        archive.damage(kind, damage);

        var result = archive.restore(target);

        var liesAfterTheTarget = (kind == Kind.WAL_AFTER_FORK || kind == Kind.LAST_WAL) && target != Target.LATEST;
        if (!result.startsWith(ForkedArchive.REFUSED) || NOT_NEEDED.contains(kind) || liesAfterTheTarget) {
            assertThat(result).as("%s %s %s", kind, damage, target).isEqualTo(target.rows);
        }
    }
}
