package io.matriarch.agent.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** An adopted server stays in the control group of the unit that started it, until its next restart. */
public final class FormerUnit {
    private static final Pattern UNIT =
            Pattern.compile("(?m)/((?!matriarch-)[^/\\n]*(?:patroni|postgres)[^/\\n]*\\.service)$");

    private FormerUnit() {}

    /**
     * @param controlGroups the postmaster's {@code /proc/PID/cgroup}
     * @param units the directory in which {@code prepare} writes drop-ins
     * @param instance its directory
     */
    public static Optional<String> problem(String controlGroups, Path units, Path instance) {
        return UNIT.matcher(controlGroups)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .filter(unit -> !guards(units.resolve(unit + ".d/matriarch.conf"), instance))
                .map(
                        "PostgreSQL still runs in %s, which a package upgrade, needrestart or a reboot can stop or start; run matriarch prepare, or restart this member"
                                ::formatted);
    }

    private static boolean guards(Path dropIn, Path instance) {
        try {
            return Files.readString(dropIn).contains("/%s/adopted".formatted(instance.getFileName()));
        } catch (IOException missing) {
            return false;
        }
    }
}
