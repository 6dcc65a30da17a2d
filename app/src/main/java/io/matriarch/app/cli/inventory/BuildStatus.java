package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.operation.Standing;
import io.matriarch.core.decision.Absence;
import io.matriarch.orchestrator.wire.ClusterBody.AbsentBody;
import io.matriarch.orchestrator.wire.ContentsBody.ShortfallBody;
import io.matriarch.orchestrator.wire.RowBody;
import java.util.List;
import java.util.Optional;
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
 * @param absent the declared instances that stay away until their hosts return
 * @param withoutPrimary the clusters whose primary is absent, so that nothing can be applied to them
 */
record BuildStatus(
        int declared,
        List<RowBody> rows,
        List<String> pending,
        List<ShortfallBody> shortfalls,
        Set<String> fallbacks,
        List<AbsentBody> absent,
        Set<String> withoutPrimary) {

    private static final int MOST_NAMED = 30;

    /** Whether everything was attempted, and no server is left to wait for. */
    boolean isTried() {
        return rows.size() == declared && awaited().isEmpty();
    }

    /** Whether all that remains needs software that its host lacks, or is a standby that takes the declaration when it returns. */
    boolean isDone() {
        return isTried() && failures().isEmpty() && obstacles().isEmpty();
    }

    private boolean isReady(RowBody row) {
        return row.isHealthy() || fallbacks.contains(row.instance());
    }

    long ready() {
        return rows.stream()
                .filter(row -> isReady(row) && !pending.contains(row.instance()))
                .count();
    }

    private Optional<AbsentBody> absence(RowBody row) {
        return absent.stream()
                .filter(member -> member.instance().equals(row.instance()))
                .findFirst();
    }

    List<String> failures() {
        return sentences(shortfalls.stream().filter(lack -> !lack.wantsSoftware()));
    }

    /** The failures that no wait for another member can mend: those of a healthy primary, and all once everything was tried. */
    Set<ShortfallBody> knownFailures() {
        var isTried = isTried();
        var primaries = appliedPrimaries().map(RowBody::instance).collect(Collectors.toSet());
        return shortfalls.stream()
                .filter(lack -> !lack.wantsSoftware() && (isTried || primaries.contains(lack.instance())))
                .collect(Collectors.toSet());
    }

    private Stream<RowBody> appliedPrimaries() {
        return rows.stream()
                .filter(row -> row.role().equals("leader") && row.isHealthy() && !pending.contains(row.instance()));
    }

    List<String> lacksSoftwareFor() {
        return sentences(shortfalls.stream().filter(ShortfallBody::wantsSoftware));
    }

    private static List<String> sentences(Stream<ShortfallBody> shortfalls) {
        return shortfalls.map(ShortfallBody::sentence).distinct().toList();
    }

    /** The absences that fail the apply. */
    List<String> obstacles() {
        return Stream.concat(
                        withoutPrimary.stream().sorted().map("%s has no reachable primary"::formatted),
                        absent.stream()
                                .filter(member -> member.is(Absence.UNBUILT))
                                .map(member -> member.instance() + " was lost before it was built"))
                .toList();
    }

    /** A sentence for each absent instance. */
    List<String> notAwaited() {
        return rows.stream()
                .flatMap(row -> absence(row).stream()
                        .map(why -> "%s is %s, and takes the declaration when it returns"
                                .formatted(
                                        row.instance(),
                                        why.is(Absence.DRAINED)
                                                ? "drained"
                                                : "unreachable, may still serve clients under the old access rules")))
                .toList();
    }

    /** What is still being waited for. */
    List<String> awaited() {
        return rows.stream()
                .filter(row -> absence(row).isEmpty() && !withoutPrimary.contains(row.cluster()))
                .filter(row -> !isReady(row) || pending.contains(row.instance()))
                .map(row -> isReady(row)
                        ? row.instance() + " has roles or databases pending"
                        : "%s is %s%s"
                                .formatted(
                                        row.instance(),
                                        row.state(),
                                        row.note().map(" (%s)"::formatted).orElse("")))
                .toList();
    }

    /** Empty if nothing is. Only a primary tells of roles and databases. */
    String inPlace() {
        var lacking = shortfalls.stream().map(ShortfallBody::instance).collect(Collectors.toSet());
        var unconfirmed = rows.stream()
                .filter(this::mayHaveOldRules)
                .map(RowBody::cluster)
                .collect(Collectors.toSet());
        var byOldRules = appliedPrimaries()
                .filter(row -> !lacking.contains(row.instance()))
                .map(RowBody::cluster)
                .collect(Collectors.partitioningBy(unconfirmed::contains));
        var applied = byOldRules.getOrDefault(false, List.of());
        var withoutRules = byOldRules.getOrDefault(true, List.of());
        var healthy =
                rows.stream().filter(RowBody::isHealthy).map(RowBody::instance).toList();
        return Stream.of(
                        applied.isEmpty() ? "" : "the roles, databases and access rules of " + abridged(applied),
                        withoutRules.isEmpty() ? "" : "the roles and databases of " + abridged(withoutRules),
                        healthy.isEmpty() ? "" : "healthy instances: " + abridged(healthy))
                .filter(words -> !words.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Roles and databases are replicated, but each agent writes the access rules of its own server, which can outlive it. */
    private boolean mayHaveOldRules(RowBody row) {
        return absence(row)
                .map(why -> !why.is(Absence.DRAINED))
                .orElseGet(
                        () -> row.state().equals("unreachable") || row.state().equals("connecting"));
    }

    /** Indented lines on what is in place and what is left. */
    String standing() {
        var unapplied = withoutPrimary.stream().sorted().map("the whole declaration of %s"::formatted);
        return Standing.line("in place", inPlace().isEmpty() ? "only the recorded declaration" : inPlace())
                + Standing.line(
                        "left",
                        abridged(Stream.of(unapplied, awaited().stream(), notAwaited().stream())
                                .flatMap(some -> some)
                                .toList()))
                + failures().stream().map(what -> Standing.line("failed", what)).collect(Collectors.joining());
    }

    private static String abridged(List<String> all) {
        var more = all.size() - MOST_NAMED;
        return more > 0
                ? "%s and %d more".formatted(String.join(", ", all.subList(0, MOST_NAMED)), more)
                : String.join(", ", all);
    }
}
