package io.matriarch.app.cli.activity;

import io.matriarch.app.cli.shell.PlainText;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.activity.ActivityBody;
import io.matriarch.protocol.activity.StatementCost;
import io.matriarch.protocol.activity.TableReport;
import io.matriarch.protocol.activity.TableState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One member's costliest statements, and the tables that need VACUUM most.
 *
 * @param all whether statements are shown whole
 */
record CostText(ActivityBody.Member member, boolean all) {

    /** The transaction IDs between a row's and the present one at which PostgreSQL refuses writes, nearly. */
    private static final double WRAPAROUND = Integer.MAX_VALUE;

    List<String> lines() {
        var lines = new ArrayList<String>();
        member.statements().ifPresent(costs -> lines.addAll(statements(costs)));
        member.tables().ifPresent(report -> {
            lines.addAll(deadRows(report));
            lines.addAll(oldest(report));
            report.skipped().forEach(why -> lines.add("not read: " + PlainText.line(why)));
        });
        return lines.stream().dropWhile(String::isEmpty).toList();
    }

    private List<String> statements(List<StatementCost> costs) {
        var table = new Table("TOTAL TIME", "CALLS", "MEAN", "ROWS", "BLOCKS READ", "TEMP BLOCKS", "USER", "STATEMENT");
        costs.forEach(cost -> Cells.add(
                table,
                Amounts.duration(cost.totalTime()),
                Cells.number(cost.calls()),
                String.format(
                        Locale.ROOT,
                        "%,.2f ms",
                        cost.totalTime().dividedBy(Math.max(1, cost.calls())).toNanos() / 1e6),
                Cells.number(cost.rows()),
                Cells.number(cost.blocksRead()),
                Cells.number(cost.tempBlocksWritten()),
                cost.role().orElse("?") + "@" + cost.database().orElse("?"),
                Cells.statement(cost.statement().orElse(""), all)));
        return Cells.section(member.instance() + ": the statements that have taken the most time", table);
    }

    private List<String> deadRows(TableReport report) {
        if (report.mostDeadRows().isEmpty()) {
            return List.of("", member.instance() + ": the statistics show no dead rows");
        }
        var table = new Table("DATABASE", "TABLE", "DEAD ROWS", "LIVE ROWS", "DEAD", "LAST VACUUM");
        report.mostDeadRows()
                .forEach(state -> Cells.add(
                        table,
                        state.database(),
                        state.name(),
                        Cells.number(state.deadRows()),
                        Cells.number(state.liveRows()),
                        percent(state.deadRows() / (double) (state.deadRows() + state.liveRows())),
                        lastVacuum(state)));
        return Cells.section(member.instance() + ": the tables with the most dead rows", table);
    }

    private List<String> oldest(TableReport report) {
        var table = new Table("DATABASE", "TABLE", "XID AGE", "MULTIXACT AGE", "OF WRAPAROUND", "LAST VACUUM");
        report.oldest()
                .forEach(state -> Cells.add(
                        table,
                        state.database(),
                        state.name(),
                        Cells.number(state.xidAge()),
                        Cells.number(state.multixactAge()),
                        percent(Math.max(state.xidAge(), state.multixactAge()) / WRAPAROUND),
                        lastVacuum(state)));
        return Cells.section(
                "%s: the tables nearest to wraparound (autovacuum freezes a table at an XID age of %s)"
                        .formatted(member.instance(), Cells.number(report.freezeMaxAge())),
                table);
    }

    private String lastVacuum(TableState state) {
        return state.lastVacuum()
                        .flatMap(time -> member.server().map(server -> Cells.age(time, server.at()) + " ago"))
                        .orElse("none recorded")
                + (state.autovacuum() ? "" : "; autovacuum is off");
    }

    private static String percent(double share) {
        return Math.round(share * 100) + " %";
    }
}
