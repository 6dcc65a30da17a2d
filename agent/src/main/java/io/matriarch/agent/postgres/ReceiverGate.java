package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSettings;

/**
 * Whether a WAL receiver may log in. In a standby cluster the same address can come to serve another timeline of the
 * same number, and PostgreSQL would write that over its own WAL. So there each connection needs a comparison by the
 * agent first (ADR 73).
 *
 * @param guards whether the server belongs to a standby cluster
 * @param permitted whether the agent has found the upstream compatible, and the receiver has not connected since
 */
public record ReceiverGate(boolean guards, boolean permitted) {

    public static final ReceiverGate OPEN = new ReceiverGate(false, true);

    public boolean isOpen() {
        return !guards || permitted;
    }

    public ReceiverGate in(ClusterSettings settings) {
        return new ReceiverGate(settings.databaseSettings().upstream().isPresent(), permitted);
    }

    /** The agent has decided that the server follows an upstream. */
    public ReceiverGate permit() {
        return new ReceiverGate(guards, true);
    }

    public ReceiverGate after(PostgresReport report) {
        return report.upstream().filter(PostgresReport.Upstream::streaming).isPresent()
                ? new ReceiverGate(guards, false)
                : this;
    }

    /** After a comparison with the upstream that the server is configured for. */
    public ReceiverGate after(Fit fit) {
        return switch (fit) {
            case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ -> permit();
            // It may need the upstream's WAL to become consistent.
            case Fit.Untold _ -> this;
            case Fit.Unknown unknown -> new ReceiverGate(guards, unknown.isRefused());
            case Fit.Ahead _, Fit.Diverged _, Fit.OtherFork _, Fit.WalRemoved _, Fit.Foreign _ ->
                new ReceiverGate(guards, false);
        };
    }
}
