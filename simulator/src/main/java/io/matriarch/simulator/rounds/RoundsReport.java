package io.matriarch.simulator.rounds;

import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.simulator.report.BuildInfo;
import io.matriarch.simulator.report.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** The results of a run so far. */
public final class RoundsReport {

    final List<RoundResult> rounds = new ArrayList<>();
    final List<String> leftOut = new ArrayList<>();
    final List<String> logs = new ArrayList<>();

    /** Why the run ended before its last round. */
    Optional<String> error = Optional.empty();

    RoundsReport() {}

    /** A run that is incomplete, or has no round, does not pass. */
    public int exitCode() {
        var outcome = rounds.stream()
                .flatMap(round -> round.violations().stream())
                .map(found -> found.check().outcome)
                .reduce(Outcome.PASSED, Outcome::and);
        return outcome == Outcome.PASSED && (error.isPresent() || rounds.isEmpty())
                ? Outcome.INTERNAL
                : outcome.exitCode();
    }

    public List<String> summary() {
        var lines = new ArrayList<String>();
        leftOut.forEach(what -> lines.add("left out: " + what));
        logs.forEach(directory -> lines.add("the logs are kept in " + directory));
        error.ifPresent(why -> lines.add("the run ended early: " + why));
        lines.add(String.format(
                Locale.ROOT,
                "%s %d of %d rounds passed, with %d of %d operations; %d needed an exit; in %d no fault met a running operation; longest outage %.1f s",
                exitCode() == 0 ? "PASS" : "FAIL",
                count(round -> round.violations().isEmpty()),
                rounds.size(),
                rounds.stream().map(RoundResult::operation).distinct().count(),
                Scenario.values().length,
                count(round -> !round.exits().isEmpty()),
                count(round -> round.phase().equals(RoundResult.NONE)),
                rounds.stream().mapToLong(RoundResult::outageMillis).max().orElse(0) / 1e3));
        return lines;
    }

    private long count(Predicate<RoundResult> which) {
        return rounds.stream().filter(which).count();
    }

    public String json(BuildInfo build) {
        var mapper = WireJson.lenient();
        var json = mapper.createObjectNode()
                .put("profile", OperationRounds.PROFILE)
                .put("exitCode", exitCode());
        error.ifPresent(why -> json.put("error", why));
        json.set("build", mapper.valueToTree(build));
        json.set("leftOut", mapper.valueToTree(leftOut));
        json.set("logs", mapper.valueToTree(logs));
        json.set("rounds", mapper.valueToTree(rounds));
        return json.toPrettyString();
    }
}
