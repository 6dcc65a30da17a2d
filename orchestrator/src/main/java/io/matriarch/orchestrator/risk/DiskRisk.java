package io.matriarch.orchestrator.risk;

import io.matriarch.core.disk.DiskMessages;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.id.InstanceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Findings about disks that fill. */
final class DiskRisk {

    private DiskRisk() {}

    static List<Risk.Finding> of(Map<InstanceId, DiskReport> disks) {
        var findings = new ArrayList<Risk.Finding>();
        disks.forEach((id, report) -> report.volumes().forEach(volume -> {
            if (report.refusesWrites() && volume.resumeAtBytes().isPresent()) {
                findings.add(Risk.Finding.critical("writes-refused", id + ": " + DiskMessages.refusal(volume)));
            } else if (volume.cause().isPresent()) {
                findings.add(Risk.Finding.warning("disk-filling", id + ": " + DiskMessages.of(volume)));
            }
        }));
        return findings;
    }
}
