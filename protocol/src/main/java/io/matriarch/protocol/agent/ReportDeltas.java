package io.matriarch.protocol.agent;

import io.matriarch.protocol.report.AgentReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One end of one control channel, for one thread. A delta is the line {@code +} and, separated by commas, how much each of the
 * {@link ReportNumbers} has changed since the channel's last report; nothing stands for zero.
 */
public final class ReportDeltas {

    /** The number of this format, by which an orchestrator's hello asks for it. Other figures, or another order, need another. */
    public static final int FORMAT = 2;

    private static final String MARK = "+";

    private Optional<AgentReport> last = Optional.empty();

    /** The line for {@code message}: a delta if the reader will make exactly this report of it, else what {@code json} writes. */
    public String write(FromAgent message, Function<FromAgent, String> json) {
        if (!(message instanceof FromAgent.Reported(var report))) {
            return json.apply(message);
        }
        var delta = last.flatMap(before -> delta(before, report));
        last = Optional.of(report);
        return delta.orElseGet(() -> json.apply(message));
    }

    /**
     * The message in {@code line}, which {@code json} reads unless it is a delta.
     *
     * @throws IllegalArgumentException if a delta does not fit the last report
     */
    public FromAgent read(String line, Function<String, FromAgent> json) {
        var message = line.startsWith(MARK) ? new FromAgent.Reported(applied(line)) : json.apply(line);
        if (message instanceof FromAgent.Reported(var report)) {
            last = Optional.of(report);
        }
        return message;
    }

    private static Optional<String> delta(AgentReport before, AgentReport report) {
        var from = figures(before);
        var to = figures(report);
        var values = to.iterator();
        if (from.size() != to.size()
                || !new ReportNumbers(_ -> values.next()).of(before).equals(report)) {
            return Optional.empty();
        }
        var changes = new ArrayList<String>();
        for (var i = 0; i < to.size(); i++) {
            var change = to.get(i) - from.get(i);
            changes.add(change == 0 ? "" : Long.toString(change));
        }
        return Optional.of(MARK + String.join(",", changes));
    }

    private static List<Long> figures(AgentReport report) {
        var figures = new ArrayList<Long>();
        var _ = new ReportNumbers(figure -> {
                    figures.add(figure);
                    return figure;
                })
                .of(report);
        return figures;
    }

    private AgentReport applied(String line) {
        var before = last.orElseThrow(() -> new IllegalArgumentException("a delta came before the first report"));
        var changes = List.of(line.substring(MARK.length()).split(",", -1)).iterator();
        var report = new ReportNumbers(figure -> {
                    if (!changes.hasNext()) {
                        throw new IllegalArgumentException("a delta has fewer figures than the last report");
                    }
                    var change = changes.next();
                    return change.isEmpty() ? figure : figure + Long.parseLong(change);
                })
                .of(before);
        if (changes.hasNext()) {
            throw new IllegalArgumentException("a delta has more figures than the last report");
        }
        return report;
    }
}
