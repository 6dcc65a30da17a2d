package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import java.util.List;
import java.util.Optional;

/** What an agent reports of roles and passwords. Only trials of operations have it, since only those wait for it. */
final class AppliedCatalog {
    private boolean reported;
    private Optional<DatabaseObjectsReport> applied = Optional.empty();
    private Optional<PasswordChange> known = Optional.empty();

    void report() {
        reported = true;
    }

    void configured(ServerSettings settings) {
        known = settings.passwordChange();
    }

    void applied(ServerSettings settings, boolean primary) {
        if (reported) {
            configured(settings);
            var report = new DatabaseObjectsReport(settings.cluster().databaseObjectsDigest(), List.of());
            applied = Optional.of(primary ? confirming(report) : report);
        }
    }

    void forget() {
        applied = Optional.empty();
    }

    /** A standby confirms the passwords that it knows, a primary those that it has set. */
    ParameterReport addTo(ParameterReport report, boolean standby) {
        return applied.isEmpty()
                ? report
                : new ParameterReport(report.declared(), report.pending(), report.held(), report.refused())
                        .withContents(standby ? applied.map(this::confirming) : applied);
    }

    private DatabaseObjectsReport confirming(DatabaseObjectsReport report) {
        return known.map(report::confirming).orElse(report);
    }
}
