package io.matriarch.orchestrator.risk;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.logical.ImportOperation;
import io.matriarch.core.text.Amounts;
import io.matriarch.core.upgrade.WayBack;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import java.util.ArrayList;
import java.util.List;

/** Findings about imports, and about the way back from a reversible upgrade. */
final class LinkRisk {

    private LinkRisk() {}

    static List<Risk.Finding> of(DecisionContext context) {
        var findings = new ArrayList<Risk.Finding>();
        WayBack.of(context)
                .flatMap(WayBack::obstacle)
                .ifPresent(why -> findings.add(Risk.Finding.warning(
                        "way-back-closed", "a rollback of the major upgrade could not keep every write: " + why)));
        ImportOperation.in(context)
                .filter(operation -> operation.imported().step() != LinkStep.CHECK)
                .forEach(operation -> {
                    var status = operation.status();
                    findings.add(Risk.Finding.warning(
                            "import-retains-wal",
                            "the slot of %s retains %s on %s, until `matriarch import finish` or `abort`"
                                    .formatted(
                                            operation.title(),
                                            status.flatMap(LinkReport.Status::retainedBytes)
                                                    .map(bytes -> Amounts.bytes(bytes) + " of WAL")
                                                    .orElse("WAL"),
                                            operation.imported().plan().source().server())));
                    status.flatMap(known -> known.broken().or(known::trouble))
                            .ifPresent(why -> findings.add(
                                    Risk.Finding.warning("import-blocked", operation.title() + ": " + why)));
                });
        return findings;
    }
}
