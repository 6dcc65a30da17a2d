package io.matriarch.app.cli.inventory;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.decision.Absence;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.ApplyBody;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.ClusterBody.AbsentBody;
import io.matriarch.orchestrator.wire.ContentsBody.ShortfallBody;
import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Waits until all instances are healthy or absent. Prints a line whenever an instance advances, or one count for a large
 * inventory.
 */
final class BuildProgress {

    private static final Duration POLL = Duration.ofMillis(250);

    /** With more clusters than these, all are read in one request, less often, and progress is a count. */
    private static final int FEW_CLUSTERS = 10;

    private static final Duration POLL_MANY = Duration.ofSeconds(2);

    /** An unchanged count is repeated after this. */
    private static final Duration SAME_COUNT = Duration.ofSeconds(15);

    /** A clone reports progress continuously; not every report is printed. */
    private static final Duration SAME_STATE = Duration.ofSeconds(2);

    /** A failed step may have run too early, and is retried within this time. */
    private static final Duration SECOND_TRY = Duration.ofSeconds(5);

    /** A standby that streams becomes synchronous only once it has kept up. One that lags, or may not, is no failure of the apply. */
    private static final Duration UNTIL_SYNCHRONOUS = Duration.ofSeconds(10);

    private final ServerClient server;
    private final Shell shell;
    private final Map<String, Shown> shown = new HashMap<>();
    private final Map<String, List<String>> fallbacksByUpgrade = new HashMap<>();
    private final long startedAt;
    private String lastCount = "";
    private long lastCountAt;

    BuildProgress(ServerClient server, Shell shell) {
        this.server = server;
        this.shell = shell;
        this.startedAt = shell.ticker().nanos();
    }

    /**
     * Returns once every instance that {@code plan} declares is healthy or absent, and the declared roles and databases exist.
     *
     * @throws CliFailure at {@code giveUpAt}, the end of {@code timeout}, or once it is known that something cannot be created; the
     *     server continues regardless
     */
    List<RowBody> await(ApplyBody plan, Duration timeout, long giveUpAt) {
        var triesUntil = new HashMap<ShortfallBody, Long>();
        var synchronousBy = Long.MAX_VALUE;
        while (true) {
            var seen = look(plan, giveUpAt);
            if (isLarge(plan)) {
                tellCount(seen);
            } else {
                seen.rows().forEach(this::tell);
            }
            if (seen.isDone()) {
                synchronousBy = Math.min(synchronousBy, shell.deadline(UNTIL_SYNCHRONOUS));
                if (RowBody.awaitSynchronousStandby(seen.rows())
                        && !shell.isPast(synchronousBy)
                        && !shell.isPast(giveUpAt)) {
                    shell.rest(isLarge(plan) ? POLL_MANY : POLL);
                    continue;
                }
                withoutSynchronousStandby(seen.rows())
                        .forEach(cluster -> shell.say(
                                "note: %1$s has no synchronous standby yet, so it has no automatic failover; see matriarch risk %1$s"
                                        .formatted(cluster)));
                seen.lacksSoftwareFor()
                        .forEach(what ->
                                shell.say("note: skipped, required software is not installed on the host: " + what));
                seen.fallbacks()
                        .forEach(instance -> shell.say(
                                "note: %s stays stopped as the fallback until the major upgrade is confirmed or rolled back"
                                        .formatted(instance)));
                if (!seen.absent().isEmpty()) {
                    seen.notAwaited().forEach(what -> shell.warn("matriarch: warning: " + what));
                    shell.say("in place: " + seen.inPlace());
                }
                return seen.rows();
            }
            if (seen.isTried() && !seen.obstacles().isEmpty()) {
                throw CliFailure.failed("%s; the server continues when that has changed, see matriarch risk%s"
                        .formatted(String.join(", ", seen.obstacles()), seen.standing()));
            }
            var failures = seen.knownFailures();
            triesUntil.keySet().retainAll(failures);
            failures.forEach(failure -> triesUntil.putIfAbsent(failure, shell.deadline(SECOND_TRY)));
            if (triesUntil.values().stream().anyMatch(shell::isPast)) {
                throw CliFailure.failed("some declared objects could not be applied; the server retries periodically"
                        + seen.standing());
            }
            if (shell.isPast(giveUpAt)) {
                throw CliFailure.failed(
                        "timed out after %s; the operation continues on the server, see matriarch list%s"
                                .formatted(Amounts.seconds(timeout), seen.standing()));
            }
            shell.rest(isLarge(plan) ? POLL_MANY : POLL);
        }
    }

    /** Only a primary's row says whether its standbys confirm commits, and an inventory may leave the primary out. */
    private static List<String> withoutSynchronousStandby(List<RowBody> rows) {
        return rows.stream().collect(Collectors.groupingBy(RowBody::cluster)).entrySet().stream()
                .filter(cluster -> RowBody.awaitSynchronousStandby(cluster.getValue())
                        && cluster.getValue().stream()
                                .anyMatch(row -> row.role().equals("leader")))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    static boolean isLarge(ApplyBody plan) {
        return plan.clusters().size() > FEW_CLUSTERS;
    }

    /** For an apply whose operation has failed. Nothing if the server does not tell. */
    String standing(ApplyBody plan) {
        try {
            return "\nof the whole inventory:"
                    + look(plan, shell.deadline(Duration.ZERO)).standing();
        } catch (CliFailure unknown) {
            return "";
        }
    }

    /** Waits only for the declared instances. */
    private BuildStatus look(ApplyBody plan, long giveUpAt) {
        var rows = new ArrayList<RowBody>();
        var pending = new ArrayList<String>();
        var shortfalls = new ArrayList<ShortfallBody>();
        var declared = new HashSet<String>();
        var fallbacks = new TreeSet<String>();
        var absent = new ArrayList<AbsentBody>();
        var withoutPrimary = new TreeSet<String>();
        var listed = new HashMap<String, ClusterBody>();
        if (isLarge(plan)) {
            for (var body : listAll(giveUpAt)) {
                listed.put(body.name(), body);
            }
        }
        for (var cluster : plan.clusters()) {
            var body = listed.computeIfAbsent(
                    cluster.name(), name -> get(Paths.cluster(new ClusterName(name)), ClusterBody.class));
            declared.addAll(cluster.instances());
            rows.addAll(body.rows());
            fallbacks.addAll(fallbacks(body));
            absent.addAll(body.absent());
            // The standbys of a new cluster would wait for ever for a first primary that is not built.
            if (body.absent().stream()
                    .anyMatch(member -> body.leader()
                            .map(member.instance()::equals)
                            .orElseGet(() -> member.is(Absence.UNBUILT) && declared.contains(member.instance())))) {
                withoutPrimary.add(body.name());
            }
            pending.addAll(body.contents().pending());
            shortfalls.addAll(body.contents().shortfalls());
        }
        rows.removeIf(row -> !declared.contains(row.instance()));
        pending.retainAll(declared);
        shortfalls.removeIf(lack -> !declared.contains(lack.instance()));
        absent.removeIf(member -> !declared.contains(member.instance()));
        return new BuildStatus(declared.size(), rows, pending, shortfalls, fallbacks, absent, withoutPrimary);
    }

    /** Read once for each upgrade, because the server replays the journal for it. */
    private List<String> fallbacks(ClusterBody cluster) {
        return cluster.operations().stream()
                .filter(operation -> operation.kind().equals("major-upgrade-unconfirmed"))
                .findFirst()
                .map(upgrade -> fallbacksByUpgrade.computeIfAbsent(upgrade.id(), _ -> readFallback(cluster)))
                .orElse(List.of());
    }

    private List<String> readFallback(ClusterBody cluster) {
        var fallback = get(Paths.cluster(new ClusterName(cluster.name())) + "/state", JsonNode.class)
                .at("/state/majorUpgrade/plan/fallback");
        return fallback.isTextual() ? List.of(fallback.asText()) : List.of();
    }

    /** The list fails when one cluster answers late, as it may while hundreds are being built. That delays the wait and does not end it. */
    private ClusterBody[] listAll(long giveUpAt) {
        while (true) {
            try {
                return get(Paths.CLUSTERS, ClusterBody[].class);
            } catch (CliFailure failure) {
                if (failure.exitCode() != ExitCode.FAILED || shell.isPast(giveUpAt)) {
                    throw failure;
                }
                shell.warn("cannot read the progress, still waiting: " + failure.sentence());
                shell.rest(POLL_MANY);
            }
        }
    }

    private <T> T get(String path, Class<T> type) {
        return new ServerRetry(shell).ask(() -> server.get(path, type));
    }

    private void tellCount(BuildStatus seen) {
        var now = shell.ticker().nanos();
        var waiting = seen.awaited();
        var count = "%d of %d instances are ready".formatted(seen.ready(), seen.declared());
        if (count.equals(lastCount) && now - lastCountAt < SAME_COUNT.toNanos()) {
            return;
        }
        lastCount = count;
        lastCountAt = now;
        var example = waiting.isEmpty() ? "" : "; " + waiting.getFirst();
        shell.say(String.format(Locale.ROOT, "%8.1f s  %s%s", (now - startedAt) / 1e9, count, example));
    }

    private void tell(RowBody row) {
        var now = shell.ticker().nanos();
        var before = shown.get(row.instance());
        var state = row.role() + " " + row.state();
        var words = state + row.note().map(note -> ": " + note).orElse("");
        var sameState = before != null && before.state().equals(state);
        if (before != null
                && (before.words().equals(words) || (sameState && now - before.at() < SAME_STATE.toNanos()))) {
            return;
        }
        shown.put(row.instance(), new Shown(state, words, now));
        shell.say(String.format(Locale.ROOT, "%8.1f s  %s  %s", (now - startedAt) / 1e9, row.instance(), words));
    }

    private record Shown(String state, String words, long at) {}
}
