package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.settings.BackupReader;
import io.matriarch.orchestrator.settings.DeclaredBackups;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides on backups where the inventory does not mention them. A new cluster gets them. An existing cluster without
 * backups stays so, because archiving needs a restart of every server, and disk space. Both cases get a notice.
 */
public final class DefaultBackups {

    private static final String KEY = "pgbackrest_enabled";

    private DefaultBackups() {}

    /** @param current every cluster that was ever registered, whatever its lifecycle */
    public static Inventory decided(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var clusters = new TreeMap<>(inventory.clusters());
        var with = new ArrayList<ClusterName>();
        var without = new ArrayList<ClusterName>();
        inventory.clusters().forEach((name, declared) -> {
            var present = Optional.ofNullable(current.get(name)).filter(Declarations::exists);
            if (!isUndeclared(declared)) {
                return;
            }
            if (present.filter(state -> state.settings().sidecars().backups().isEmpty())
                    .isPresent()) {
                without.add(name);
                return;
            }
            var settings = declared.spec().settings();
            var isUnscheduled = ChangedDefaults.SCHEDULE.isDeclaredIn(declared);
            var backups = isUnscheduled ? BackupSpec.LOCAL : DeclaredBackups.LOCAL.spec();
            clusters.put(
                    name,
                    ChangedDefaults.asFound(
                            Declarations.with(
                                    declared,
                                    ChangedDefaults.MIRROR.appliedTo(
                                            settings.withPeriphery(
                                                    settings.sidecars().withBackups(Optional.of(backups))),
                                            declared.spec().instances())),
                            current.getOrDefault(name, ClusterState.unknown(name))));
            if (present.isEmpty()) {
                with.add(name);
            }
        });
        var notices = new ArrayList<>(inventory.notices());
        notice(
                        with,
                        "backups are enabled by default, on the local disks of the primary and the promotable standbys, retaining two nightly full backups and their WAL; set %s: false to disable them")
                .ifPresent(notices::add);
        notice(without, "backups are not enabled; set %s: true to enable them, or false to silence this notice")
                .ifPresent(notices::add);
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }

    private static boolean isUndeclared(DeclaredCluster declared) {
        return declared.spec().settings().sidecars().backups().isEmpty()
                && declared.variables().values().stream()
                        .flatMap(variables -> variables.keySet().stream())
                        .noneMatch(BackupReader.DECISIVE::contains);
    }

    private static Optional<InventoryNotice> notice(List<ClusterName> clusters, String sentence) {
        return clusters.isEmpty()
                ? Optional.empty()
                : Optional.of(new InventoryNotice(
                        Kind.ADJUSTED,
                        clusters.getFirst() + "." + KEY,
                        0,
                        clusters.stream().map(ClusterName::value).collect(Collectors.joining(", ")) + ": "
                                + sentence.formatted(KEY)));
    }
}
