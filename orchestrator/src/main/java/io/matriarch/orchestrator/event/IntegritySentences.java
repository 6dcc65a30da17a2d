package io.matriarch.orchestrator.event;

import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.event.TaskEvents.SystemRestored;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.JobResult;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The sentences for events of checks, drills, branches and damaged pages. */
final class IntegritySentences {

    private IntegritySentences() {}

    static String of(JobStarted e) {
        return "%s on %s: %s"
                .formatted(
                        e.work().word(),
                        e.instances().stream().map(InstanceId::value).collect(Collectors.joining(", ")),
                        e.plan());
    }

    static String of(BranchOpened e) {
        return "branch %s accepts connections on the host of %s, port %d, until %s"
                .formatted(e.operation(), e.instance(), e.port(), e.expiresAt().truncatedTo(ChronoUnit.SECONDS));
    }

    static String of(JobEnded e) {
        var job = "%s on %s".formatted(e.kind(), e.instance());
        var result = e.result();
        if (e.aborted() || e.kind().equals("branch")) {
            return job + " ended" + result.failure().map(": %s"::formatted).orElse("");
        }
        return result.passed()
                ? "%s passed in %s".formatted(job, Amounts.duration(result.took()))
                : "%s failed: %s".formatted(job, result.problem());
    }

    static String of(PageDamageChanged e) {
        return e.damage()
                .map(why -> "%s has damaged pages: %s".formatted(e.instance(), why))
                .orElse(e.instance() + " no longer has damaged pages");
    }

    static String of(SystemRestored e) {
        return "%1$s runs PostgreSQL %2$d again, with system identifier %3$s; the other members are cloned from it. Set pg_version: %2$d in the inventory"
                .formatted(e.primary(), e.majorVersion(), e.system());
    }

    static List<String> details(JobResult result) {
        var restored = result.restored()
                .map(copy -> "backup %s: %s copied in %s, %s of WAL replayed in %s"
                                .formatted(
                                        copy.backup(),
                                        Amounts.bytes(copy.bytes()),
                                        Amounts.duration(copy.copying()),
                                        Amounts.bytes(copy.walBytes()),
                                        Amounts.duration(copy.replaying()))
                        + copy.reached().map(", up to %s"::formatted).orElse(""));
        var lines = new ArrayList<>(restored.stream().toList());
        result.findings().stream().skip(result.failure().isPresent() ? 0 : 1).forEach(lines::add);
        result.unchecked()
                .ifPresent(indexes -> lines.add("indexes that pg_amcheck could not check: " + indexes.words()));
        return lines;
    }

    static String of(HostSoftwareChanged e) {
        var parts = new ArrayList<String>();
        e.software()
                .collations()
                .forEach((name, found) -> parts.add("has the collation %s %s"
                        .formatted(name, found.version())
                        .strip()));
        e.software().missing().forEach(what -> parts.add("lacks the " + what));
        return "the host of %s %s%s"
                .formatted(
                        e.instance(),
                        parts.isEmpty() ? "has all that its databases use" : String.join(", ", parts),
                        e.software().verified() ? "; amcheck has verified its indexes" : "");
    }
}
