package io.matriarch.agent.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postmaster.Programs;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What we find is what PostgreSQL's own recovery finds afterwards. */
class EndOfWalIT {

    /** The message names the position behind the header of the page, when the end is at the beginning of one. */
    private static final Pattern RECOVERY_END = Pattern.compile(
            "(?:invalid record length|unexpected pageaddr|invalid magic number|incorrect .*) at ([0-9A-F]+/[0-9A-F]+)");

    @Test
    void afterACrashItIsWhereRecoveryEnds() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            for (var round = 0; round < 4; round++) {
                member.execute(
                        "CREATE TABLE t" + round + " AS SELECT generate_series(1, 1000 + 317 * " + round + ") a",
                        "SELECT pg_logical_emit_message(true, 'm', repeat('x', 1 + 97 * " + round + "))");
                var flushed = Lsn.parse(member.query("SELECT pg_current_wal_flush_lsn()"));
                LocalServers.assertDone(member.server().kill());
                var end = member.server().endOfWal().orElseThrow();
                assertThat(end).isGreaterThanOrEqualTo(flushed);
                assertThat(member.report().position()).contains(end);

                var logged = member.log().length();
                LocalServers.assertDone(member.server().startPrimary());
                LocalServers.awaitState(member, ServerState.RUNNING);
                var match = RECOVERY_END.matcher(member.log().substring(logged));
                assertThat(match.find()).isTrue();
                assertThat(Lsn.parse(match.group(1))).isEqualTo(end);
            }
        }
    }

    @Test
    void afterAShutdownItIsWhereAStandbyWaitsForMore() {
        try (var herd = LocalServers.streaming(2)) {
            for (var round = 0; round < 4; round++) {
                herd.member(1)
                        .execute("SELECT pg_logical_emit_message(true, 'm', repeat('x', 1 + 2039 * " + round + "))");
            }
            LocalServers.assertDone(herd.member(1).server().stop(Duration.ofSeconds(20)));
            var end = herd.member(1).server().endOfWal().orElseThrow();
            assertThat(herd.member(2).report().position()).contains(end);
        }
    }

    @Test
    void itMayBeTheBeginningOfAFile() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            member.execute("CREATE TABLE t (a int)", "SELECT pg_switch_wal()");
            LocalServers.assertDone(member.server().kill());
            var end = member.server().endOfWal().orElseThrow();
            // The switch fills its file; the background writer may have begun the next.
            assertThat(end.value() % (16 << 20)).isLessThan(1_000);
            assertThat(end.value()).isGreaterThanOrEqualTo(2 * (16L << 20));
        }
    }

    @Test
    void pgControlSaysWhatItsProgramPrints() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            for (var member : List.of(herd.member(1), herd.member(2))) {
                LocalServers.assertDone(member.server().kill());
                var data = member.home().data();
                var programs =
                        (Programs.Search.Found) Programs.find(member.home().binDirectories(), Optional.empty());
                var program = programs.programs().of("pg_controldata");
                var process = new ProcessBuilder(program.toString(), data.toString());
                process.environment().put("LC_ALL", "C");
                var printed = new String(process.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertThat(ControlBytes.read(data.resolve("global").resolve("pg_control")))
                        .contains(ControlFile.parse(printed));
            }
        }
    }

    @Test
    void nothingIsWaitedForWhenItIsTheEndOfTheLastFile() throws IOException {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            member.execute("CREATE TABLE t (a int)", "SELECT pg_switch_wal()");
            LocalServers.assertDone(member.server().kill());
            var segmentBytes = 16L << 20;
            var switched = member.server().endOfWal().orElseThrow().value() / segmentBytes;
            for (var later = switched; later < switched + 4; later++) {
                Files.deleteIfExists(member.home()
                        .data()
                        .resolve("pg_wal")
                        .resolve(WalFiles.fileName(new Timeline(1), later, segmentBytes)));
            }
            try (var successor = member.afterAgentRestart()) {
                var before = System.nanoTime();
                assertThat(successor.endOfWal()).contains(new Lsn(switched * segmentBytes));
                assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(Duration.ofSeconds(4));
            }
        }
    }

    @Test
    void anAgentThatKnowsNothingFindsTheSame() {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            member.execute("CREATE TABLE t AS SELECT generate_series(1, 100000) a");
            member.report();
            LocalServers.assertDone(member.server().kill());
            try (var successor = member.afterAgentRestart()) {
                assertThat(successor.endOfWal()).isEqualTo(member.server().endOfWal());
                assertThat(successor.observe(LocalServers.LOOK).state()).isEqualTo(ServerState.CRASHED);
            }
        }
    }

    @Test
    void itIsFoundOnATimelineThatHasJustBegun() {
        try (var herd = LocalServers.streaming(2)) {
            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            herd.member(2).execute("CREATE TABLE t (a int)");
            var flushed = Lsn.parse(herd.member(2).query("SELECT pg_current_wal_flush_lsn()"));
            LocalServers.assertDone(herd.member(2).server().kill());
            assertThat(herd.member(2).server().endOfWal().orElseThrow()).isGreaterThanOrEqualTo(flushed);
            assertThat(herd.member(2).report().timeline().orElseThrow().value()).isEqualTo(2);
        }
    }

    /** pg_control of a standby follows the leader's timeline only when it has something to flush. */
    @Test
    void ofAStandbyItLiesOnTheTimelineThatItReceivedLast() {
        try (var herd = LocalServers.streaming(3)) {
            LocalServers.assertDone(herd.member(1).server().kill());
            LocalServers.assertDone(herd.member(2).server().promote(Duration.ofSeconds(10)));
            LocalServers.assertDone(herd.member(2).server().converge());
            LocalServers.assertDone(
                    herd.member(3).server().follow(herd.member(2).asUpstream()));
            herd.awaitStreaming(3, 2);
            LocalServers.assertDone(herd.member(3).server().kill());
            var end = herd.member(3).server().endOfWal();

            var report = herd.member(3).report();
            assertThat(report.position()).isEqualTo(end);
            assertThat(report.timeline()).contains(new Timeline(2));
        }
    }

    /** PostgreSQL copies the last file to the new timeline, and only then writes that one's history. */
    @Test
    void aTimelineWhosePromotionWasCutShortHasNotBegun() throws IOException {
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var member = herd.member(1);
            member.execute("CREATE TABLE t AS SELECT generate_series(1, 1000) a");
            LocalServers.assertDone(member.server().kill());
            var end = member.server().endOfWal();
            var files = member.home().data().resolve("pg_wal");
            var last = end.orElseThrow().value() / (16L << 20);
            Files.copy(
                    files.resolve(WalFiles.fileName(new Timeline(1), last, 16L << 20)),
                    files.resolve(WalFiles.fileName(new Timeline(2), last, 16L << 20)));
            try (var successor = member.afterAgentRestart()) {
                assertThat(successor.endOfWal()).isPresent().isEqualTo(end);
                assertThat(successor.observe(LocalServers.LOOK).timeline()).contains(new Timeline(1));
            }
        }
    }
}
