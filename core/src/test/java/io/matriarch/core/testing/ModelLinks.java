package io.matriarch.core.testing;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkSource;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The commands that make logical links, and how the agents of a {@code ModelCluster} answer the orders for them. */
public final class ModelLinks {

    public static final String REOPEN_SQL = "GRANT CONNECT ON DATABASE shop TO PUBLIC";

    public static final ClusterCommand START = start("shop", false);
    public static final ClusterCommand VERIFY =
            new ClusterCommand.ImportDatabase(new ImportRequest.Verify(Optional.empty()));
    public static final ClusterCommand SWITCH = new ClusterCommand.ImportDatabase(
            new ImportRequest.Switch(Optional.empty(), List.of("monitoring"), Duration.ofSeconds(10)));
    public static final ClusterCommand FINISH =
            new ClusterCommand.ImportDatabase(new ImportRequest.Finish(Optional.empty()));
    public static final ClusterCommand ABORT =
            new ClusterCommand.ImportDatabase(new ImportRequest.Abort(Optional.empty()));
    public static final ClusterCommand REVERSIBLE_UPGRADE = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Start(
            18, Optional.empty(), false, false, false, new UpgradeConsent(List.of(), false, Optional.of(true))));

    public static final LinkReport.Status FOLLOWING = new LinkReport.Status(
            "",
            12,
            0,
            3 << 20,
            2 << 20,
            Optional.of(64L),
            Optional.of(16L << 20),
            true,
            Optional.empty(),
            Optional.empty());

    private ModelLinks() {}

    public static ClusterCommand start(String database, boolean dryRun) {
        var source = LinkSource.parse("postgresql://app@db.test/" + database);
        return new ClusterCommand.ImportDatabase(new ImportRequest.Start(
                new ImportPlan(source, "secret", 4, List.of(), List.of(), List.of(), false, dryRun)));
    }

    /** Every step succeeds at once. */
    public static LinkReport succeeding(LinkOrder order) {
        var records = order instanceof LinkOrder.OfImport(var imported, var _) && order.step() == LinkStep.PREPARE
                ? Optional.of(imported.records().withReopenSource(List.of(REOPEN_SQL)))
                : Optional.<Import.Records>empty();
        return report(order, new LinkReport.Result(true, "done", List.of(), records));
    }

    public static Function<LinkOrder, LinkReport> failingIn(LinkStep step) {
        return order -> order.step() == step ? report(order, LinkReport.Result.failed("injected")) : succeeding(order);
    }

    public static Function<LinkOrder, LinkReport> hangingIn(LinkStep step) {
        return order -> order.step() == step
                ? new LinkReport(order.link(), order.request(), Optional.empty(), FOLLOWING)
                : succeeding(order);
    }

    /** No step ends. */
    public static Function<LinkOrder, LinkReport> showing(LinkReport.Status status) {
        return order -> new LinkReport(order.link(), order.request(), Optional.empty(), status);
    }

    public static LinkReport report(LinkOrder order, LinkReport.Result result) {
        return new LinkReport(order.link(), order.request(), Optional.of(result), FOLLOWING);
    }
}
