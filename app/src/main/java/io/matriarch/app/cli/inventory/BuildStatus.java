package io.matriarch.app.cli.inventory;

import io.matriarch.orchestrator.wire.ContentsBody.ShortfallBody;
import io.matriarch.orchestrator.wire.RowBody;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far the clusters of an inventory have been built.
 *
 * @param declared how many instances it declares
 * @param pending instances whose roles and databases have not been applied yet
 * @param shortfalls what could not be created
 * @param fallbacks the instances that an unconfirmed major upgrade keeps stopped
 */
record BuildStatus(
        int declared, List<RowBody> rows, List<String> pending, List<ShortfallBody> shortfalls, Set<String> fallbacks) {

    /** Whether everything was attempted, and every server is healthy. */
    boolean isTried() {
        return rows.size() == declared && rows.stream().allMatch(this::isReady) && pending.isEmpty();
    }

    /** Whether all that remains needs software that its host lacks. */
    boolean isDone() {
        return isTried() && failures().isEmpty();
    }

    private boolean isReady(RowBody row) {
        return row.isHealthy() || fallbacks.contains(row.instance());
    }

    List<String> failures() {
        return sentences(shortfalls.stream().filter(lack -> !lack.wantsSoftware()));
    }

    List<String> lacksSoftwareFor() {
        return sentences(shortfalls.stream().filter(ShortfallBody::wantsSoftware));
    }

    private static List<String> sentences(Stream<ShortfallBody> shortfalls) {
        return shortfalls.map(ShortfallBody::sentence).distinct().toList();
    }

    /** What is still being waited for. */
    List<String> unhealthy() {
        var servers = rows.stream()
                .filter(row -> !isReady(row))
                .map(row -> "%s is %s%s"
                        .formatted(
                                row.instance(),
                                row.state(),
                                row.note().map(" (%s)"::formatted).orElse("")));
        var healthy =
                rows.stream().filter(RowBody::isHealthy).map(RowBody::instance).collect(Collectors.toSet());
        var contents = pending.stream().filter(healthy::contains).map("%s has roles or databases pending"::formatted);
        return Stream.concat(servers, contents).toList();
    }
}
