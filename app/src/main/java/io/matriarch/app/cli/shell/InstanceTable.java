package io.matriarch.app.cli.shell;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.RowBody;
import java.util.List;

/** The table of instances that {@code list} prints. */
public final class InstanceTable {

    private InstanceTable() {}

    public static List<String> lines(List<RowBody> rows) {
        var table = new Table(
                "CLUSTER",
                "INSTANCE",
                "HOST",
                "PORT",
                "ROLE",
                "STATE",
                "TL",
                "LAG",
                "EPOCH",
                "VERSION",
                "INSTALLED",
                "REPLICATION",
                "NOTE");
        for (var row : rows) {
            table.add(
                    row.cluster(),
                    row.instance(),
                    row.host(),
                    Integer.toString(row.port()),
                    row.role(),
                    row.state(),
                    row.timeline().map(String::valueOf).orElse("-"),
                    row.lagBytes().map(Amounts::bytes).orElse("-"),
                    Long.toString(row.epoch()),
                    row.version().orElse("-"),
                    row.installedVersion().orElse("-"),
                    replication(row),
                    row.note().orElse(""));
        }
        return table.lines();
    }

    /** One word, so that the columns before the note can be split at spaces. */
    private static String replication(RowBody row) {
        if (!row.role().equals("replica")) {
            return row.acknowledgements()
                    .map(count -> count == 0 ? "alone" : "any-" + count)
                    .orElse("-");
        }
        return (row.synchronous().orElse(false) ? "sync" : "async")
                + (row.offline().orElse(false) ? ",offline" : "");
    }
}
