package io.matriarch.agent.config;

import io.matriarch.agent.postgres.MemberSettings;
import io.matriarch.agent.postgres.ServerSettings;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Adapts the parameters of PostgreSQL's slot synchronization to one instance. */
final class SynchronizedSlots {

    private SynchronizedSlots() {}

    /** Fits a cluster's parameters to one instance. Consumers would wait for ever for a member that does not stream from it. */
    static void adjust(Map<String, String> parameters, ServerSettings settings) {
        var listed = List.of(parameters
                .getOrDefault("synchronized_standby_slots", "")
                .toLowerCase(Locale.ROOT)
                .split("\\W+", -1));
        // Without its relay in the list, nothing else keeps consumers from getting ahead of a cascading member.
        var unused = settings.members().stream()
                .filter(member -> member.instance().equals(settings.instance())
                        || member.patroni().nostream()
                        || member.patroni()
                                .replicatefrom()
                                .filter(relay ->
                                        !relay.equals(settings.instance()) && listed.contains(relay.slotName()))
                                .isPresent())
                .map(member -> member.instance().slotName())
                .toList();
        parameters.computeIfPresent(
                "synchronized_standby_slots",
                (_, names) -> Arrays.stream(names.split(",", -1))
                        .filter(name ->
                                !unused.contains(name.strip().replace("\"", "").toLowerCase(Locale.ROOT)))
                        .collect(Collectors.joining(","))
                        .strip());
        if (MemberSettings.isNostream(settings)) {
            parameters.remove("sync_replication_slots");
        }
    }
}
