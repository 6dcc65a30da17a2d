package io.matriarch.explain;

import io.matriarch.disk.internal.DiskWords;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.disk.DiskReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Findings about disks that fill. */
final class DiskRisk {

    private DiskRisk() {}

    static List<Risk.Finding> of(ClusterSettings settings, Map<InstanceId, DiskReport> disks) {
        var offer = settings.value(NamedSetting.DISK_FULL_READ_ONLY).isPresent()
                ? ""
                : "; with pg_disk_full_read_only: true, the primary refuses writes before a full disk stops it";
        var findings = new ArrayList<Risk.Finding>();
        disks.forEach((id, report) -> report.volumes().forEach(volume -> {
            if (report.refusesWrites() && volume.resumeAtBytes().isPresent()) {
                findings.add(Risk.Finding.critical("writes-refused", id + ": " + DiskWords.refusal(volume)));
            } else if (volume.cause().isPresent()) {
                findings.add(Risk.Finding.warning("disk-filling", id + ": " + DiskWords.of(volume) + offer));
            }
        }));
        return findings;
    }
}
